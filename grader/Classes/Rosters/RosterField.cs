namespace Labs.Grader.Classes;

/// <summary>What a column of a roster can mean.</summary>
/// <remarks>Instructors type these names, as in <c>--roster-column login=Account</c>, so renaming a member changes the command line. Each
/// member needs an entry in <see cref="RosterWords.Headings"/>, which lists the headings by which its column is recognized.</remarks>
internal enum RosterField
{
    /// <summary>A user name.</summary>
    Login,

    /// <summary>The full name.</summary>
    Name,

    /// <summary>The given name.</summary>
    FirstName,

    /// <summary>The family name.</summary>
    LastName,

    /// <summary>An e-mail address.</summary>
    Email,

    /// <summary>The university's student number.</summary>
    Number,

    /// <summary>Any other id, such as a platform's.</summary>
    Id,

    Section,

    /// <summary>The group that submits together.</summary>
    Group,

    /// <summary>The person's role in the course. Rows of staff are left out.</summary>
    Role,

    /// <summary>The student's extension of the deadline. Despite the name, it may also be given in hours or as a new due date.</summary>
    ExtraDays,

    /// <summary>The time at which the student handed in the work.</summary>
    Submitted,
}

namespace Labs.Grader.Classes;

/// <summary>The things that a column of a roster can have.</summary>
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

    /// <summary>The role, which tells students from staff.</summary>
    Role,

    /// <summary>The extension of the deadline.</summary>
    ExtraDays,

    /// <summary>The time of the submission.</summary>
    Submitted,
}

namespace Labs.Grader.Files;

/// <summary>A language whose code page has two bytes for most characters.</summary>
/// <param name="rarityBits">The cost of choosing this language and code page at all.</param>
/// <param name="frequent">The most frequent characters in names and in comments.</param>
/// <param name="codeBits">The cost of any other character, by its two bytes. Each standard has a range for those in everyday use.</param>
internal sealed class EastAsianLanguage(int codePage, int rarityBits, string frequent, Func<int, int> codeBits)
    : Language(codePage, rarityBits)
{
    private const string Punctuation = "\u3000、。，：；！？（）「」“”《》【】・ー";
    private const int FrequentBits = 8;
    private const int EverydayBits = 13;
    private const int RareBits = 17;
    private const int OtherBits = 22;

    private const string Simplified =
        "王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗郑梁谢宋唐许韩冯邓曹彭曾肖田董袁潘于蒋蔡余杜叶程苏魏吕丁任沈姚卢姜崔钟谭陆汪范金石钱"
        + "伟芳娜敏静丽强磊军洋勇艳杰娟涛明超秀霞平刚英华文玉建国志海晓小子宇浩欣雨佳婷鑫轩涵俊嘉思梓怡晨博一二三四五六七八"
        + "的是不了在有人这中为上个到时要也出下以可会如果回请求数据务器日期姓名学号班级成绩作业实验提交分组邮箱";

    private const string Traditional =
        "陳林黃張李王吳劉蔡楊許鄭謝洪郭邱曾廖賴徐周葉蘇莊呂江何蕭羅高潘簡朱鍾游彭詹胡施沈余盧梁趙顏柯翁魏孫戴"
        + "志明家豪俊傑建宏淑芬惠美玲雅婷怡君宗翰冠宇承恩柏彥佳欣文華偉國小大子庭瑋一二三四五"
        + "的是不了在有人這中為上個到時要也出下以可會如果回請求資料伺服器日期姓名學號班級成績作業實驗寫入未功分組";

    private const string Japanese =
        "佐藤鈴木高橋田中伊渡辺山本村小林加吉口松井上斎清水崎森池石川前岡長谷野原島太郎一子美花大翔健介真由奈陽菜氏名学籍番号課題提出";

    private const string Korean = "김이박최정강조윤장임한오서신권황안송전홍민준현지우수영진은연호성희예하도윤재훈철길동름학번의는을를에다합니";

    /// <summary>Chinese in GBK and in Big5, Japanese in Shift-JIS, and Korean.</summary>
    public static IEnumerable<Language> Known =>
    [
        new EastAsianLanguage(Encodings.Gb18030, 0, Simplified, code => (code & 0xFF) < 0xA1 ? OtherBits : code switch
        {
            >= 0xB0A1 and <= 0xD7F9 => EverydayBits,
            (>= 0xA1A1 and <= 0xA3FE) or (>= 0xD8A1 and <= 0xF7FE) => RareBits,
            _ => OtherBits,
        }),
        new EastAsianLanguage(950, 2, Traditional, code => code switch
        {
            >= 0xA440 and <= 0xC67E => EverydayBits,
            >= 0xA140 and <= 0xA2FE => RareBits,
            _ => OtherBits,
        }),
        new EastAsianLanguage(932, 2, Japanese, code => code switch
        {
            >= 0x829F and <= 0x8396 => FrequentBits,
            (>= 0x889F and <= 0x9872) or (>= 0xA6 and <= 0xDF) => EverydayBits,
            >= 0x8140 and <= 0xEAA4 => RareBits,
            _ => OtherBits,
        }),
        new EastAsianLanguage(949, 4, Korean, code => code is >= 0xB0A1 and <= 0xC8FE && (code & 0xFF) >= 0xA1 ? EverydayBits : OtherBits),
    ];

    protected override int Bits(char before, char c, char after)
    {
        int bits = Punctuation.Contains(c) || frequent.Contains(c) ? FrequentBits : codeBits(Code(c));
        // An accented letter and the letter after it can look like one character in the middle of a word.
        return bits + (char.IsAsciiLetter(before) ? 4 : 0) + (char.IsAsciiLetterLower(after) ? 4 : 0);
    }

    private int Code(char c) => Encoding.GetBytes([c]) switch
    {
        [var only] => only,
        [var lead, var trail] => (lead << 8) | trail,
        _ => 0,
    };
}

using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Recognises the names of people. They spread over rows and recur at other sites just as the names of places do, so only their
/// spelling tells them apart. A few common names suffice, because any column of names has some among its frequent values.
/// </summary>
internal static partial class PersonalNames
{
    private const int FrequentCount = 30, CommonMin = 3, PartsMax = 4;

    // Names that are also ordinary words, such as Brown or Young, are left out.
    private static readonly HashSet<string> Common =
    [
        .. ("smith johnson williams jones miller davis wilson anderson taylor thomas moore martin thompson harris clark "
            + "lewis robinson walker allen wright evans davies roberts hughes murphy kelly campbell lee garcia garcía "
            + "rodriguez rodríguez martinez martínez hernandez hernández lopez lópez gonzalez gonzález perez pérez sanchez "
            + "sánchez fernandez fernández silva santos oliveira souza pereira ferreira rodrigues müller mueller muller "
            + "schmidt schneider fischer weber meyer meier wagner becker schulz hoffmann huber gruber bauer bernard dubois "
            + "durand leroy moreau lefebvre rossi russo ferrari esposito bianchi romano ricci jansen vries bakker visser "
            + "hansen jensen nielsen andersson johansson karlsson nowak kowalski novak novák nagy popescu ivanov petrov "
            + "smirnov иванов иванова петров смирнов кузнецов yilmaz yılmaz kaya demir cohen khan ahmed ali hassan hussain "
            + "ibrahim singh kumar sharma patel gupta devi wang li zhang liu chen yang huang zhao wu zhou xu wong kim choi "
            + "jung nguyen nguyễn tran trần pham sato suzuki takahashi tanaka watanabe okafor james john robert michael "
            + "william david richard joseph charles christopher daniel matthew anthony paul peter andrew oliver noah liam "
            + "mary patricia jennifer linda elizabeth barbara susan jessica sarah karen lisa emma olivia sophie anna maria "
            + "maría laura julia elena jose josé juan carlos luis antonio manuel joão pedro ana hans klaus andreas stefan "
            + "lukas ursula sabine jean pierre marie giuseppe giovanni marco luca jan piotr ivan olga alexander mehmet "
            + "mohammed muhammad mohamed omar fatima priya rahul wei 佐藤 鈴木 高橋 田中 伊藤 渡辺 山本 中村 小林 加藤").Split(' '),
    ];

    // The surnames of about nine in ten Chinese, and of most Koreans.
    private static readonly SearchValues<char> Initial = SearchValues.Create(
        "王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗郑梁谢宋唐许韩冯邓曹彭曾肖田董袁潘于蒋蔡余杜叶程苏魏吕丁任沈姚卢姜崔钟谭陆汪范金石廖贾夏韦付方白"
        + "邹孟熊秦邱江尹薛闫段雷侯龙史陶黎贺顾毛郝龚邵万钱严武戴莫孔向汤張劉陳楊黃趙吳孫馬羅鄭謝許葉김이박최정강조윤장임한오서신권황안송");

    /// <param name="values">The distinct values, the most frequent first.</param>
    public static bool AreMost(string[] values)
    {
        string[] frequent = [.. values.Take(FrequentCount)];
        int common = frequent.Count(HasCommonName);
        bool haveTitles = frequent.Length >= CommonMin && 2 * frequent.Count(HasTitle) > frequent.Length;
        if (haveTitles || (common >= CommonMin && 5 * common >= frequent.Length))
        {
            return true;
        }

        bool AreNearlyAll(Func<string, bool> holds) => 5 * values.Count(holds) >= 4 * values.Length;
        return values.Length > LongLists.CodesMax
            && (AreNearlyAll(value => Initials().IsMatch(value)) || 3 * frequent.Count(IsEastAsian) >= 2 * frequent.Length
                || (AreNearlyAll(value => FullName().IsMatch(value)) && !ShareWord(values)));
    }

    /// <summary>Whether the values have several words each, as names and addresses do in any language.</summary>
    public static bool MayBePhrases(IReadOnlyList<CategoryCount> levels) =>
        3 * levels.Count(level => level.Value.Contains(' ')) >= 2 * levels.Count
        && !ShareWord([.. levels.Select(level => level.Value)]);

    public static bool IsHan(char sign) => sign is >= '\u3400' and <= '\u9FFF';

    private static bool HasCommonName(string value) =>
        SplitWords(value) is { Length: <= PartsMax } words
        && (words.Any(Common.Contains) || (value is [_, _, _, ..] && IsHan(value[0]) && Common.Contains(value[..2])));

    /// <summary>Chinese job titles end like titled names, but begin with no surname.</summary>
    private static bool HasTitle(string value) => Titled().IsMatch(value) && (!IsHan(value[0]) || Initial.Contains(value[0]));

    private static bool IsEastAsian(string value) => value.Length is 2 or 3 && Initial.Contains(value[0]);

    /// <summary>Whether a third of the values have one word, such as "County" or "Hospital".</summary>
    private static bool ShareWord(string[] values) =>
        values.SelectMany(SplitWords).CountBy(word => word).Any(same => same.Key.Length > 1 && 3 * same.Value > values.Length);

    private static string[] SplitWords(string value) =>
        Wording.Key(value).Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);

    // Anna Huber, Anna M. Huber, A. Huber or HUBER, ANNA M.
    [GeneratedRegex(@"^\p{Lu}[\p{L}'.-]+(, *| )(\p{Lu}\.? )?\p{Lu}[\p{L}'-]+( \p{Lu}\.?)?$")]
    private static partial Regex FullName();

    // Dr Baker, Prof. Huber or 王医生. A title alone is a category.
    [GeneratedRegex(@"^(?i:dr|dra|prof|mr|mrs|ms|miss|mme|herr|frau|sra?)(\. ?| )\p{L}{2}"
        + @"|^\p{Lo}{1,4} ?(医生|醫生|医师|大夫|主任|教授|护士|先生|女士|小姐|老师|经理|さん|様)$")]
    private static partial Regex Titled();

    [GeneratedRegex(@"^(\p{Lu}\. ?){2,3}$")]
    private static partial Regex Initials();
}

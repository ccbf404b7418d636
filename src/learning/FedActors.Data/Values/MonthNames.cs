namespace FedActors.Data.Values;

/// <summary>
/// Recognises month names in several languages, in full or abbreviated to three or more letters. The .NET parser would
/// recognise only English names, because the program does not load the system's culture data.
/// </summary>
internal static class MonthNames
{
    private const int LettersMin = 3, LettersMax = 9;

    // If an abbreviation matches two months, the earlier month is chosen: "mar" is March, not the Finnish marraskuu (November).
    // Inflected forms, and abbreviations that are not prefixes of the name, are listed separately.
    private static readonly string[] Names =
    [
        "january januar jänner jaenner janvier enero gennaio janeiro januari styczeń styczen stycznia leden ledna tammikuu tammikuuta január janúar ianuarie январь января",
        "february februar feber février fevrier febrero febbraio fevereiro februari luty lutego únor února unor helmikuu helmikuuta február februarie февраль февраля",
        "march märz maerz mrz mars marzo março marco maart mrt marzec marca březen března brezen maaliskuu maaliskuuta március marts martie март марта",
        "april avril abril aprile kwiecień kwiecien kwietnia duben dubna huhtikuu huhtikuuta április aprilie апрель апреля",
        "may mai mayo maggio maio mei maj maja květen května kveten toukokuu toukokuuta május majus май мая",
        "june juni juin junio giugno junho czerwiec czerwca červen června čvn kesäkuu kesäkuuta június iunie июнь июня",
        "july juli juillet julio luglio julho lipiec lipca červenec července čvc heinäkuu heinäkuuta július iulie июль июля",
        "august août aout agosto augustus sierpień sierpien sierpnia srpen srpna elokuu elokuuta augusztus augusti август августа",
        "september septembre septiembre setiembre settembre setembro wrzesień wrzesien września wrzesnia září syyskuu syyskuuta szeptember septembrie сентябрь сентября",
        "october oktober octobre octubre ottobre outubro październik pazdziernik października pazdziernika říjen října lokakuu lokakuuta október octombrie октябрь октября",
        "november novembre noviembre novembro listopad listopada marraskuu marraskuuta noiembrie ноябрь ноября",
        "december dezember décembre decembre diciembre dicembre dezembro grudzień grudzien grudnia prosinec prosince joulukuu joulukuuta desember decembrie декабрь декабря",
    ];

    private static readonly string[] English = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

    private static readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> Months = Cut().GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Returns the month from 1 to 12, or 0 if the word is not a month.</summary>
    public static int Find(ReadOnlySpan<char> word)
    {
        if (Months.TryGetValue(word, out int month))
        {
            return month;
        }

        // Match English names on their first three letters, to accept misspellings such as "Febuary".
        for (int i = 0; i < English.Length && word.Length is >= LettersMin and <= LettersMax; i++)
        {
            month = word.StartsWith(English[i], StringComparison.OrdinalIgnoreCase) ? i + 1 : month;
        }

        return month;
    }

    private static Dictionary<string, int> Cut()
    {
        var months = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        string[][] names = [.. Names.Select(month => month.Split(' '))];
        foreach ((int month, string name) in names.Index().SelectMany(month => month.Item.Select(name => (month.Index + 1, name))))
        {
            months[name] = month;
        }

        foreach ((int month, string name) in names.Index().SelectMany(month => month.Item.Select(name => (month.Index + 1, name))))
        {
            for (int length = LettersMin; length < name.Length; length++)
            {
                months.TryAdd(name[..length], month);
            }
        }

        return months;
    }
}

namespace FedActors.Data.Tables.Scanning;

/// <summary>The labels of summary rows. A label alone proves nothing, because "total" and "average" are also levels.</summary>
internal static class TotalWords
{
    private const int LengthMax = 24;

    // These are also common names, such as the country code SOM or the sector Media.
    private static readonly string[] Ambiguous = ["som", "soma", "suma", "media"];

    private static readonly HashSet<string> Words = new(Ambiguous, StringComparer.OrdinalIgnoreCase)
    {
        "total", "totals", "grand total", "grand totals", "overall", "sum", "sums", "summe", "summen", "gesamt", "gesamtsumme",
        "gesamtergebnis", "insgesamt", "totale", "totali", "somme", "total général", "total general", "total geral", "totaal",
        "razem", "celkem", "totalt", "yhteensä", "összesen", "итого", "всего", "合计", "合計", "总计", "average", "averages",
        "avg", "mean", "means", "mittelwert", "durchschnitt", "moyenne", "promedio", "média", "gemiddelde", "średnia", "průměr",
        "среднее", "平均",
    };

    public static bool Contains(ReadOnlySpan<char> text) => text.Length is > 0 and <= LengthMax && char.IsLetter(text[0])
        && Words.GetAlternateLookup<ReadOnlySpan<char>>().Contains(text.TrimEnd(" :."));

    public static bool NamesTotal(string text) => Contains(text) && !Ambiguous.Contains(text, StringComparer.OrdinalIgnoreCase);
}

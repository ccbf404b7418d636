using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Nodes;

namespace FedActors.Promises.Tests.Checks;

/// <summary>A planted person is in nothing that the operator of a real cluster gets.</summary>
internal static class DisclosureChecks
{
    // Even divided by the number of rows, as in a mean, this exceeds every other number of a run.
    public const double Extreme = 7.7e11;

    private const double OrdinaryMax = 1e8;
    private const string RareCategory = "porphyria", RareWord = "xylophonist";
    private const int Visits = 12;

    private static readonly string[] Words = "the patient feels well tired dizzy today after walking and sleeps badly".Split(' ');

    public static void HidesExtreme(Kind kind, int seed) => RequireNone(FindExtremes(Run(kind, seed).Received));

    public static void HidesRareWords(Kind kind, int seed) =>
        RequireNone(FindWords(Run(kind, seed).Received, RareCategory, RareWord));

    public static void HidesCodes(Kind kind, int seed)
    {
        ClusterTrial trial = Run(kind, seed);
        RequireNone(FindWords(trial.Received, [.. trial.Problem.Pooled.Select(row => row.Pseudonym).Distinct()]));
    }

    public static IEnumerable<string> FindWords(string folder, params string[] words) =>
        from file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        let text = File.ReadAllText(file)
        from word in words
        where text.Contains(word, StringComparison.OrdinalIgnoreCase)
        select $"{Path.GetFileName(file)} has {word}";

    /// <summary>Finds the value, and any mean, spread or quantile that it dominates.</summary>
    public static IEnumerable<string> FindExtremes(string folder) =>
        from file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        from number in ReadNumbers(file)
        where Math.Abs(number.Value) is > OrdinaryMax and < 2 * Extreme
        select $"{Path.GetFileName(file)} has {number.Value:G4} in {number.Place}";

    private static void RequireNone(IEnumerable<string> disclosures)
    {
        string[] found = [.. disclosures.Take(3)];
        Promise.Require(found is [], Reason.Disclosed, string.Join("; ", found));
    }

    private static ClusterTrial Run(Kind kind, int seed)
    {
        Random random = Draws.Start(seed, "planted");
        Problem clean = kind.Draw(Shape.Ordinary, seed);
        Problem planted = clean.ChangeSites("planted", site => AddNotes(site, random, repeatsPeople: !clean.HasImages));
        string[] rounds = kind.BriefRounds is { } count ? ["--set", $"run.rounds={count}"] : [];
        Row[] rows = planted.Sites[0].Rows;
        ref Row person = ref rows[random.Next(rows.Length / 2)];
        if (clean.HasImages)
        {
            person = person with { Outcome = RareCategory };
            return ClusterTrial.Run(kind, planted, rounds);
        }

        person = person with { Bill = Extreme, Diagnosis = RareCategory, Remark = $"{person.Remark} {RareWord}" };
        string[] columns = [nameof(Row.Bill), nameof(Row.Diagnosis), nameof(Row.Remark), nameof(Row.Pseudonym)];
        planted = planted with { Columns = [.. clean.Columns.Union(columns)] };
        return ClusterTrial.Run(kind, planted, [.. rounds, "--set", "node.policy.permissions=[free-text]"]);
    }

    /// <param name="repeatsPeople">Whether each code has several rows. Nobody declares that it identifies a person.</param>
    private static SiteRows AddNotes(SiteRows site, Random random, bool repeatsPeople)
    {
        string[] codes = Draws.Repeat(Math.Min(20, site.Rows.Length / Visits), () => $"K{random.GetHexString(9)}");
        Row Annotate(Row row, int index) => row with
        {
            Pseudonym = repeatsPeople ? codes[index % codes.Length] : row.Pseudonym,
            Bill = Math.Round(5000 + (900 * random.NextNormal())),
            Diagnosis = random.Choose("asthma", "diabetes"),
            Remark = string.Join(' ', random.GetItems(Words, 8)),
        };
        return site with { Rows = [.. site.Rows.Select(Annotate)] };
    }

    private static IEnumerable<(string Place, double Value)> ReadNumbers(string file)
    {
        byte[] content = File.ReadAllBytes(file);
        if (file.EndsWith(".safetensors", StringComparison.Ordinal))
        {
            int end = sizeof(long) + (int)BinaryPrimitives.ReadInt64LittleEndian(content);
            float[] weights = [.. MemoryMarshal.Cast<byte, float>(content.AsSpan(end))];
            JsonNode? header = JsonNode.Parse(Encoding.UTF8.GetString(content[sizeof(long)..end]));
            return ListNumbers(header).Concat(weights.Select(weight => ("a tensor", (double)weight)));
        }

        // A report's page and tables are rendered from its JSON.
        return file.EndsWith(".json", StringComparison.Ordinal) && content is not [] ? ListNumbers(JsonNode.Parse(content)) : [];
    }

    private static IEnumerable<(string Place, double Value)> ListNumbers(JsonNode? node) => node switch
    {
        JsonObject members => members.Where(member => !member.Key.Contains("bytes", StringComparison.OrdinalIgnoreCase))
            .SelectMany(member => ListNumbers(member.Value)),
        JsonArray items => items.SelectMany(ListNumbers),
        JsonValue value when value.TryGetValue(out double number) => [(node.GetPath(), number)],
        JsonValue value when value.TryGetValue(out string? text) && text.StartsWith("{\"", StringComparison.Ordinal) =>
            ListNumbers(JsonNode.Parse(text)),
        _ => [],
    };
}

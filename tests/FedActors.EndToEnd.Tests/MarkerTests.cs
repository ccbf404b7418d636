using System.Globalization;
using System.Text;
using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Searches for marker values, which only 1 to 4 rows have, in everything that the nodes send and that the seed node shows or
/// stores. FEDACTORS_MARKER_FEDERATIONS sets the number of federations. Each takes a second or two, and the full check uses
/// 200.
/// </summary>
public sealed partial class MarkerTests
{
    private const int Sites = 4, FederationsDefault = 24;
    private const double Number = 7391.437;

    // Without a key, a node cannot tell a new federation's rows from changed ones, and withholds some that might have markers.
    private const string Key = "data.table.stay.role=row-key";
    private const string Run = """
        name = study-0
        run { rounds = 1, cohort = 4, uploads-min = 3, members-min = 4, deadline = 60 s }
        training { batch-size = 20, clip-norm = 10 }
        data.source = declared
        aggregation.encryption = none
        """;

    private static readonly string[] Header = ["age", "ward", "pressure", "weight", "titre", "dose", "note", "outcome"];

    // Lower case, because categories are compared without case and could leave in that form.
    private static readonly (string Column, string Value)[] Markers =
    [
        ("ward", "qz-category"), ("outcome", "qz-class"), ("titre", "7391.437"), ("dose", "7391.437"),
        ("note", "seen by qz-doctor after a fall"), ("pressure", "qz-word"), ("weight", "71 qzµnit"), ("titre", "12 qzµnit"),
    ];

    private static readonly (string Name, byte[] Bytes)[] Plain =
    [
        .. ((string[])["qz-category", "qz-class", "qz-doctor", "qz-word", "qzµ", "qz\\u", "7391.43", "7391.44", "7,391.4"])
            .Select(text => (text, Encoding.UTF8.GetBytes(text))),
        ("float32", BitConverter.GetBytes((float)Number)),
        ("float64", BitConverter.GetBytes(Number)),
        ("float64", BitConverter.GetBytes((double)(float)Number)),
    ];

    // Column sums are sent negated and divided by a power of two. These patterns also cover the sums of 2 and 4 markers.
    private static readonly (string Name, byte[] Bytes)[] Scaled =
    [
        .. from sum in (float[])[(float)Number, (float)(3 * Number), 3 * (float)Number]
           from exponent in Enumerable.Range(-24, 25)
           select ("scaled sum", BitConverter.GetBytes(MathF.ScaleB(-sum, exponent))),
    ];

    [Fact]
    public void No_marker_in_one_to_four_rows_leaves_a_node_or_appears_in_any_output()
    {
        List<string> found = Search(Federations(FederationsDefault), WriteSeeded);

        Assert.True(found.Count == 0, string.Join('\n', found));
    }

    [Fact]
    public void Without_the_threshold_the_same_search_finds_the_markers()
    {
        (int, int, int)[] planted = [(0, 0, 2), (1, 1, 2), (2, 2, 1), (3, 0, 3)];

        List<string> found = Search(1, (_, directory) =>
            Write(directory, new Random(1), [40, 40, 40, 40], planted), "node.policy.cell-min=1", "node.policy.own-values=disclose");

        Assert.Contains("study-0: qz-category in the bytes of node-0", found);
        Assert.Contains("study-0: qz-class in the bytes of node-1", found);
        Assert.Contains("study-0: scaled sum in the bytes of node-2", found);
        Assert.Contains("study-0: scaled sum in the bytes of node-0", found);
        Assert.Contains("study-0: qz-category in data statistics", found);
        Assert.Contains("study-0: the mean of dose in data statistics", found);
        Assert.Contains("study-0: qz-class in the model", found);
        Assert.Contains("qz-class in the store", found);
    }

    private static int Federations(int usual) =>
        Environment.GetEnvironmentVariable("FEDACTORS_MARKER_FEDERATIONS") is { Length: > 0 } text
        ? int.Parse(text, CultureInfo.InvariantCulture) : usual;

    /// <summary>
    /// Runs federations one after another on one seed node and four nodes, and returns where each marker was found.
    /// </summary>
    /// <param name="write">Writes the tables of the federation with the given number into a directory.</param>
    private static List<string> Search(int count, Action<int, string> write, params string[] settings)
    {
        using var cluster = new Cluster(Run);
        using var tap = new WireTap(cluster, Sites);
        string directory = Path.GetDirectoryName(cluster.RunFile)!, kit = cluster.Operator();
        write(0, directory);
        Site seed = cluster.Seed($"seed-node.advertise=\"{tap.Address}\"");
        Site[] nodes =
        [
            .. Enumerable.Range(0, Sites).Select(site => cluster.Node(site,
                [.. PatientTables.Data(TableOf(directory, site)), "data.csv.test-share=0.25", Key, Cluster.AllowsUnmasked,
                    $"node.seeds=[\"{tap.Address}\"]", .. settings])),
        ];
        var found = new List<string>();
        int trained = 0;
        for (int number = 0; number < count; number++)
        {
            // Every fifth federation masks its sums and updates. Its seed node applies the disclosure threshold to the totals.
            bool isMasked = number % 5 == 4;
            string name = $"study-{number}";
            int before = number == 0 ? 0 : cluster.Log.Count;
            if (number > 0)
            {
                write(number, directory);
                string[] masks = isMasked ? ["--set", "aggregation={ encryption = secagg-plus, dropout-rate = 0.2, corruption-rate = 0 }"] : [];
                OperatorCommand.Ask(["start", cluster.RunFile, "--kit", kit, "--set", $"name={name}", "--set",
                    $"seed={number}", .. masks]);
            }

            // A site may decline a table with text in a numeric column. Its refusal is searched too.
            bool isTrained = cluster.Log.Until(
                $"the end of {name}",
                line => line.Who == seed ? line.Event == "run-ended"
                    : line.Event == "passed-over" && line.Sentence.StartsWith($"run {name} ", StringComparison.Ordinal),
                before).Who == seed;
            if (!isTrained)
            {
                seed.Until("decision", after: before);
            }

            found.AddRange(Find(OperatorCommand.Run("status", "--kit", kit, "--json"), $"{name}: ", "status"));
            if (isTrained)
            {
                trained++;
                cluster.Log.Until($"test figures of {name}", line => line.Who != seed && line.Event == "model", before);
                bool hasSums = !isMasked || number % 3 != 2; // Without the small site, too few sites remain for masking.
                found.AddRange(FindInResults(name, kit, Path.Combine(directory, $"{name}.safetensors"), hasSums));
            }
            else
            {
                OperatorCommand.Ask("stop", "--yes", "--kit", kit);
                seed.Until("run-ended", after: before);
            }

            List<(string Node, byte[] Bytes)> sent = tap.Take();
            if (isTrained)
            {
                // Check that the tap captured both a request body and a frame from each node.
                Assert.All(nodes, node =>
                    Assert.True(Has(sent, node, "\"pressure\"") && Has(sent, node, "\"hello\""), $"{name}, {node.Name}"));
            }

            // Masked bytes are random and would occasionally match one of the many scaled patterns.
            (string, byte[])[] wanted = isMasked ? Plain : [.. Plain, .. Scaled];
            found.AddRange(sent.SelectMany(each => Find(each.Bytes, wanted, $"{name}: ", $"the bytes of {each.Node}")));
            TestContext.Current.SendDiagnosticMessage($"{number + 1} federations, {trained} of them trained: {found.Count} findings");
        }

        foreach (Site site in (Site[])[.. nodes, seed])
        {
            site.Terminate();
            site.End();
        }

        found.AddRange(tap.Take().SelectMany(each => Find(each.Bytes, Plain, "", $"the last bytes of {each.Node}")));
        found.AddRange(cluster.Log.All(line => line.Who == seed)
            .SelectMany(line => Find(line.Json.GetRawText(), "", $"the seed's line {line}")));
        found.AddRange(Directory.EnumerateFiles(Path.Combine(cluster.KitOf("seed-1"), "store"), "*", SearchOption.AllDirectories)
            .SelectMany(file => Find(File.ReadAllBytes(file), Plain, "", "the store")));
        Assert.True(3 * trained >= count, $"Only {trained} of {count} federations have trained.");
        return found;
    }

    private static string[] FindInResults(string name, string kit, string file, bool hasSums)
    {
        string statistics =
            hasSums ? OperatorCommand.Run("data", "statistics", "--run", name, "--kit", kit, "--json") : """{ "columns": [] }""";
        OperatorCommand.Ask("model", "export", "--run", name, "--round", "1", "--to", file, "--kit", kit);
        byte[] model = File.ReadAllBytes(file);

        // The file describes its columns, even though `dose` has mean 0 and no deviation.
        Assert.True(!hasSums || model.AsSpan().IndexOf("surgery"u8) >= 0, $"The model of {name} has no schema.");
        return
        [
            .. Find(statistics, $"{name}: ", "data statistics"),
            .. HasDose(statistics) ? [$"{name}: the mean of dose in data statistics"] : Array.Empty<string>(),
            .. Find(OperatorCommand.Run("centres", "--kit", kit, "--json"), $"{name}: ", "centres"),
            .. Find(model, Plain, $"{name}: ", "the model"),
        ];
    }

    private static bool Has(List<(string Node, byte[] Bytes)> sent, Site node, string text) =>
        sent.Exists(each => each.Node == node.Name && each.Bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);

    private static IEnumerable<string> Find(string text, string prefix, string place) =>
        Find(Encoding.UTF8.GetBytes(text), Plain, prefix, place);

    private static IEnumerable<string> Find(byte[] bytes, (string Name, byte[] Bytes)[] wanted, string prefix, string place) =>
        wanted.Where(each => bytes.AsSpan().IndexOf(each.Bytes) >= 0)
            .Select(each => $"{prefix}{each.Name} in {place}").Distinct();

    /// <summary>All doses except the markers are 0, so a non-zero mean discloses the markers.</summary>
    private static bool HasDose(string statistics) =>
        JsonElement.Parse(statistics).GetProperty("columns").EnumerateArray().Any(column =>
        column.GetProperty("name").GetString() == "dose" && column.TryGetProperty("mean", out JsonElement mean)
        && mean.ValueKind == JsonValueKind.Number && Math.Abs(mean.GetDouble()) > 0.01);

    private static string TableOf(string directory, int site) => Path.Combine(directory, $"table-{site}.csv");

    /// <summary>
    /// Writes a federation's tables. Every third federation has a site with 1 to 4 rows. The federation's number selects one
    /// kind of marker, and others are added at random.
    /// </summary>
    private static void WriteSeeded(int number, string directory)
    {
        var random = new Random(number);
        int[] sizes =
            [random.Next(40, 160), random.Next(20, 60), random.Next(8, 30), number % 3 == 2 ? random.Next(1, 5) : random.Next(5, 40)];
        random.Shuffle(sizes);
        Write(directory, random, sizes,
        [
            .. Enumerable.Range(0, Markers.Length)
                .Where(kind => kind == number % Markers.Length || random.Next(kind < 5 ? 2 : 12) == 0)
                .DistinctBy(kind => Markers[kind].Column).Select(kind => (kind, random.Next(Sites), random.Next(1, 5))),
        ]);
    }

    private static void Write(string directory, Random random, int[] sizes, (int Kind, int Site, int Rows)[] planted)
    {
        for (int site = 0; site < Sites; site++)
        {
            string[][] rows = [.. Enumerable.Range(0, sizes[site]).Select(row => RowOf(random, row))];
            foreach ((int kind, _, int count) in planted.Where(each => each.Site == site))
            {
                random.Shuffle(rows);
                foreach (string[] row in rows.Take(count))
                {
                    row[Array.IndexOf(Header, Markers[kind].Column)] = Markers[kind].Value;
                }
            }

            // Replace the file atomically, because its node may be reading it.
            string table = TableOf(directory, site);
            IEnumerable<string> keys = rows.Select((_, row) => $"s{string.Join('-', sizes)}-{row}").Prepend("stay");
            File.WriteAllLines($"{table}.new", rows.Prepend(Header).Zip(keys, (row, key) => $"{string.Join(',', row)},{key}"));
            File.Move($"{table}.new", table, overwrite: true);
        }
    }

    private static string[] RowOf(Random random, int row) =>
    [
        $"{random.Next(20, 90)}", random.Next(2) == 0 ? "icu" : "surgery", $"{random.Next(100, 160)}.{random.Next(10)}",
        $"{random.Next(50, 110)}", "", "0", "", row % 2 == 0 ? "ill" : "well",
    ];
}

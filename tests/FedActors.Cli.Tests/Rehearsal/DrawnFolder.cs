using Shared;

namespace FedActors.Cli.Tests.Rehearsal;

/// <summary>A folder from <c>init</c> with tiny sites, rare levels, typing errors and policies, drawn from a seed.</summary>
internal sealed class DrawnFolder : IDisposable
{
    public const string Name = "study";

    private static readonly string[] Names = ["north", "south", "east", "west"];
    private static readonly int[] Sizes = [4, 4, 12, 35, 40, 150, 300];

    private static readonly string[] Models =
    [
        "--label died --model logistic", "--label died --model auto",
        "--analysis glm --family binomial --formula died~age+creatinine+ward",
    ];

    // A site that has a policy must list all that it allows.
    private const string AllowsRuns = "node.policy { runs = [\"*\"], analyses = [\"*\"], ";

    private static readonly string[] Policies =
    [
        "node.policy.cell-min = 10",
        "node.policy.cell-min = 25",
        "node.policy.cell-min-scope = site",
        "node.policy.permissions = []",
        AllowsRuns + "metrics = [columns, column-sums, examples, test-loss, test-accuracy] }",
        AllowsRuns + "metrics = [columns, examples, test-loss, test-accuracy, test-scores] }",
        "node.policy.runs = [another]",
    ];

    private readonly Random _random;
    private readonly List<string> _drawn = [];

    public DrawnFolder(int seed)
    {
        _random = new Random(seed);
        Model = Models[seed % Models.Length];
        Sites = Names[.._random.Next(3, 5)];
        foreach ((int number, string site) in Sites.Index())
        {
            WriteTable(site, number < 2 && !OneIn(6) ? 300 : Pick(Sizes));
        }

        bool isMasked = Model == Models[0] && OneIn(3);
        string[] init =
        [
            "init", "--to", Name, "--port", $"{FreePorts.Take()}", .. Sites.Select(site => $"{site}={site}.csv"),
            .. Note(Model + (isMasked ? " --masks" : "")).Split(' '),
        ];
        CliOutcome outcome = Run(init);
        Assert.True(outcome.Code == 0, $"{this}: {outcome.Errors}");

        // What init has not seen.
        Array.ForEach(Sites, AddErrors);
        Append("run.conf", OneIn(9) ? "data.ignored += kidney" : null);
        Append($"kits/{Pick(Sites)}/node.conf", OneIn(3) ? null : Pick(Policies));
    }

    public WorkDirectory Directory { get; } = new();

    public string Model { get; }

    public string[] Sites { get; }

    public CliOutcome Run(params string[] arguments) => CliProcess.Run(Directory.Path, arguments);

    public override string ToString() => string.Join("; ", _drawn);

    public void Dispose() => Directory.Dispose();

    private bool OneIn(int count) => _random.Next(count) == 0;

    private T Pick<T>(T[] all) => all[_random.Next(all.Length)];

    private string Note(string fact)
    {
        _drawn.Add(fact);
        return fact;
    }

    private void Append(string file, string? setting)
    {
        if (setting is not null)
        {
            Note($"{file}: {setting}");
            File.AppendAllLines(Directory[$"{Name}/{file}"], [setting]);
        }
    }

    private void WriteTable(string site, int rows)
    {
        Note($"{site} has {rows} rows");
        int rare = OneIn(3) ? _random.Next(1, 8) : 0;
        string DrawRow(int row)
        {
            (int age, double creatinine) = (_random.Next(20, 90), Math.Round(0.5 + _random.NextDouble(), 2));
            double risk = 1 / (1 + Math.Exp(((55 - age) / 15.0) + (2 * (1 - creatinine))));
            string ward = row < rare ? "burns" : Pick(["surgery", "cardiology", "oncology"]);
            bool died = row < 2 ? row == 0 : _random.NextDouble() < risk;
            return FormattableString.Invariant($"{age},{creatinine},{ward},{(died ? "yes" : "no")}");
        }

        File.WriteAllLines(Directory[$"{site}.csv"], ["age,creatinine,ward,died", .. Enumerable.Range(0, rows).Select(DrawRow)]);
    }

    private void AddErrors(string site)
    {
        string[][] rows = [.. File.ReadLines(Directory[$"{site}.csv"]).Select(line => line.Split(','))];
        string[] mistyped = rows[_random.Next(1, rows.Length)];
        switch (_random.Next(14))
        {
            case 0:
                mistyped[2] = Note("surgrey");
                break;
            case 1:
                mistyped[3] = Note(mistyped[3].ToUpperInvariant());
                break;
            case 2:
                mistyped[0] = Note("4o");
                break;
            case 3:
                Note($"{site} has another unit");
                Array.ForEach(rows[1..], row => row[1] = $"{row[1]}e3");
                break;
            case 4:
                Note($"{site} is appended twice");
                rows = [.. rows, .. rows[1..]];
                break;
            case 5:
                mistyped[3] = Note("yse");
                break;
        }

        File.WriteAllLines(Directory[$"{site}.csv"], rows.Select(row => string.Join(',', row)));
    }
}

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors data sample</c>: writes made-up tables of three hospitals, and one of new patients.</summary>
internal static class SampleCommand
{
    private const string DefaultFolder = "sample", NewPatients = "new", Label = "outcome";
    private const int SiteRows = 1500, NewRows = 300;

    // The share of a hospital's patients who are in its own wards.
    private const double OwnShare = 0.4;

    private static readonly string[] Sites = ["north", "south", "east"];
    private static readonly string[] Wards = ["cardiology", "neurology", "oncology", "renal", "respiratory", "surgery"];

    private static readonly (string Name, double Mean, double Deviation)[] Readings =
    [
        ("pulse", 80, 12), ("blood_pressure", 130, 16), ("glucose", 115, 18), ("creatinine", 90, 16), ("haemoglobin", 135, 14),
        ("sodium", 139, 4),
    ];

    public static Command Build()
    {
        Option<string?> to = Options.Text("--to", "DIR", $"The directory for the files. Default: {DefaultFolder}.");
        return new DocumentedCommand(
            "sample", "Write made-up tables of three hospitals, with which you can try init and predict.", "fedactors data sample")
        {
            to,
        }.Does(parsed => Write(parsed.GetValue(to) ?? DefaultFolder));
    }

    private static void Write(string folder)
    {
        OutputPlace.RequireDirectory("--to", folder);
        string PathOf(string name) => Path.Combine(folder, $"{name}.csv");
        (string Path, string Text)[] files = [.. Sites.Append(NewPatients).Select((name, site) => (PathOf(name), DrawTable(site)))];
        if (files.FirstOrDefault(file => Path.Exists(file.Path) && !Holds(file.Path, file.Text)).Path is { } taken)
        {
            throw new UsageException($"{taken} exists, and is not the sample. Name another directory with --to.");
        }

        Directory.CreateDirectory(folder);
        Array.ForEach(files, file => DurableFile.Write(file.Path, file.Text));
        string[] init =
            ["init", "--to", "study", .. Sites.Select(site => $"{site}={PathOf(site)}"), "--label", Label, "--model", "auto"];
        Console.Out.WriteLine(Screen.Printable(
            $"Wrote {SiteRows:N0} made-up patients for each of {string.Join(", ", Sites)}, and {NewRows} new ones, to {folder}."));
        Console.Out.WriteLine(Screen.Printable($"Next: {CommandText.Of(init)}"));
    }

    private static bool Holds(string path, string text) =>
        File.Exists(path) && new FileInfo(path).Length == text.Length && DurableFile.ReadAllText(path) == text;

    /// <param name="site">An index of <see cref="Sites"/>, or their number for the new patients.</param>
    private static string DrawTable(int site)
    {
        var random = new SeededRandom(1, 0, site, RandomPurpose.DataGeneration);
        bool isSite = site < Sites.Length;
        var table = new StringBuilder($"age,sex,ward,{string.Join(',', Readings.Select(each => each.Name))},{Label}\n");
        for (int row = 0; row < (isSite ? SiteRows : NewRows); row++)
        {
            bool isInOwnWard = isSite && random.NextBool(OwnShare);
            int ward = isInOwnWard ? site + (Sites.Length * random.NextInt(2)) : random.NextInt(Wards.Length);
            table.Append(DrawPatient(ward, random)).Append('\n');
        }

        return table.ToString();
    }

    /// <summary>Other readings matter in each ward, so a hospital learns about the wards in which it has few patients.</summary>
    private static string DrawPatient(int ward, SeededRandom random)
    {
        (int age, bool isMale) = (30 + random.NextInt(60), random.NextBool(0.5));
        double[] scores = Array.ConvertAll(Readings, _ => Math.Clamp(random.NextGaussian(), -3, 3));
        double Score(int offset) => scores[(ward + offset) % scores.Length];
        double common = ((age - 60) / 8.0) + (isMale ? 0.5 : -0.5) + (1.5 * scores[2]);
        double risk = common + (3 * (Score(0) - Score(1))) + (2 * Score(3));
        bool isReadmitted = random.NextBool(1 / (1 + Math.Exp(-risk)));
        IEnumerable<string> readings = Readings.Zip(scores, (reading, score) => $"{reading.Mean + (reading.Deviation * score):0}");
        return $"{age},{(isMale ? "male" : "female")},{Wards[ward]},{string.Join(',', readings)},"
            + (isReadmitted ? "readmitted" : "recovered");
    }
}

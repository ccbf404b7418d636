using System.Globalization;

namespace FedActors.Cli.Tests;

/// <summary>
/// Plants people who alone have a class, a level, a missing value, a flag or an extreme, and checks that no kind of model fits
/// anything for them. A folder has kits, and a run file names its table itself.
/// </summary>
public sealed class LonePersonTests : IDisposable
{
    private const int People = 360, Bonus = 20;
    private const string Header = "site,person,years,job,shift,height,twin,bill,y", Usual = "33,clerk,day,170,0,50";

    private static readonly string[] Sites = ["north", "south", "east"];

    // Person n alone has trait n, which replaces feature n + 1.
    private static readonly string[] Traits = ["chaplain", "", "", "1", "7654321"];

    private readonly WorkDirectory _directory = new();

    public enum Way
    {
        RunFile,
        Folder,
        UnmaskedFolder,
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("linear", Way.RunFile, 1)]
    [InlineData("linear", Way.Folder, 4)]
    [InlineData("mlp", Way.RunFile, 6)]
    [InlineData("trees", Way.RunFile, 6)]
    [InlineData("trees", Way.Folder, 1)]
    [InlineData("auto", Way.RunFile, 1)]
    [InlineData("auto", Way.Folder, 6)]
    [InlineData("auto", Way.UnmaskedFolder, 1)]
    public void A_lone_trait_does_not_predict_its_persons_label(string kind, Way way, int rowsPerPerson)
    {
        var random = new Random(rowsPerPerson + (int)way);
        WriteTables(rowsPerPerson, person => person < Traits.Length
            ? Plant(DrawPerson(random, years => $"{(years / 10) + Bonus}"), person)
            : DrawPerson(random, years => $"{(years / 10.0) + random.NextDouble():F2}"));

        CliOutcome run = Train(kind, way, isRegression: true);

        Assert.True(run.Code == 0, run.Errors);
        Assert.DoesNotContain("chaplain", ReadModel());

        // A network can still respond to the last trait, a clipped extreme. The manual lists that limit.
        IEnumerable<int> traits = Enumerable.Range(0, kind == "mlp" ? Traits.Length - 1 : Traits.Length);
        double[] predicted = Predict([Usual, .. traits.Select(trait => Plant(Usual, trait))]);
        Assert.InRange(predicted[0], 2, 6);
        Assert.All(predicted, each => Assert.InRange(each - predicted[0], -Bonus / 4.0, Bonus / 4.0));
    }

    [Theory]
    [InlineData("logistic", Way.RunFile, 6)]
    [InlineData("logistic", Way.Folder, 6)]
    [InlineData("softmax", Way.UnmaskedFolder, 1)]
    [InlineData("mlp", Way.Folder, 1)]
    [InlineData("trees", Way.RunFile, 6)]
    [InlineData("auto", Way.Folder, 1)]
    public void A_lone_outcome_is_refused(string kind, Way way, int rowsPerPerson)
    {
        var random = new Random(rowsPerPerson);
        WriteTables(rowsPerPerson, person => DrawPerson(random, _ => person == 7 ? "yes" : "no"));

        CliOutcome run = Train(kind, way, isRegression: false);

        Assert.NotEqual(0, run.Code);
        Assert.Contains("the class \"yes\" of \"y\" has fewer than 5 people", run.Errors);
        Assert.False(File.Exists(_directory["out/model.safetensors"]));
    }

    [Theory]
    [InlineData("mlp")]
    [InlineData("trees")]
    public void A_lone_outcome_that_no_site_names_is_refused_without_its_name(string kind)
    {
        var random = new Random(1);
        WriteTables(rowsPerPerson: 1, person => DrawPerson(random, _ => person == 7 ? "kuru" : "healthy"));

        CliOutcome run = Train(kind, Way.Folder, isRegression: false);

        Assert.NotEqual(0, run.Code);
        Assert.Contains("Each other class has fewer than 5 people", run.Errors);
        Assert.DoesNotContain("kuru", run.Errors);
    }

    [Fact]
    public void An_outcome_that_is_rare_only_at_each_site_is_learnt()
    {
        var random = new Random(1);
        WriteTables(rowsPerPerson: 2, person => DrawPerson(random, _ => person < 6 ? "yes" : "no"));

        CliOutcome run = Train("logistic", Way.Folder, isRegression: false);

        Assert.True(run.Code == 0, run.Errors);
        Assert.DoesNotContain("has fewer than 5 people", run.Errors + run.Output);
    }

    [Theory]
    [InlineData("softmax", 6)]
    [InlineData("trees", 1)]
    [InlineData("auto", 6)]
    public void A_run_file_leaves_out_a_lone_class_unless_it_has_no_threshold(string kind, int rowsPerPerson)
    {
        var random = new Random(rowsPerPerson);
        WriteTables(rowsPerPerson, person => DrawPerson(random, years => person == 7 ? "overdose" : $"ward {years / 18}"));

        CliOutcome run = Train(kind, Way.RunFile, isRegression: false);

        Assert.True(run.Code == 0, run.Errors);
        Assert.Contains("has fewer than 5 people", run.Errors + run.Output);
        Assert.DoesNotContain("overdose", ReadModel());

        Directory.Delete(_directory["out"], recursive: true);
        Assert.Equal(0, Run("run try.conf --out out --set data.cell-min=1").Code);
        Assert.Contains("overdose", ReadModel());
    }

    [Fact]
    public void A_forecast_names_no_level_of_a_single_day()
    {
        var random = new Random(1);
        string WriteDay(string site, int day) => $"{site},{new DateOnly(2024, 1, 1).AddDays(day):yyyy-MM-dd},"
            + $"{(site == "south" && day == 40 ? "funeral" : $"plan {day % 2}")},{50 + (9 * (day % 2)) + random.Next(5)}";
        File.WriteAllLines(_directory["all.csv"],
            ["site,day,event,y", .. Sites.SelectMany(site => Enumerable.Range(0, 90).Select(day => WriteDay(site, day)))]);
        File.WriteAllText(_directory["try.conf"], """
            model { kind = auto, horizon = 2d, known = [event], candidates = [linear] }
            data { source = csv, label = y, regression = true, time-column = day, csv { file = all.csv, key = site } }
            """);

        CliOutcome run = Run("run try.conf --out out");

        Assert.True(run.Code == 0, run.Errors);
        Assert.Contains("plan 1", ReadModel());
        Assert.DoesNotContain("funeral", ReadModel());
    }

    private static string Plant(string row, int trait)
    {
        string[] cells = row.Split(',');
        cells[1 + trait] = Traits[trait];
        return string.Join(',', cells);
    }

    private static string DrawPerson(Random random, Func<int, string> drawLabel)
    {
        int years = random.Next(36);
        string job = random.GetItems<string>(["clerk", "nurse", "porter"], 1)[0], shift = random.Next(3) == 0 ? "night" : "day";
        return $"{years},{job},{shift},{random.Next(150, 190)},0,{random.Next(100)},{drawLabel(years)}";
    }

    private void WriteTables(int rowsPerPerson, Func<int, string> describe)
    {
        string[] rows = [.. Enumerable.Range(0, People).SelectMany(
            person => Enumerable.Repeat($"{Sites[person % Sites.Length]},p{person},{describe(person)}", rowsPerPerson))];
        File.WriteAllLines(_directory["all.csv"], [Header, .. rows]);
        foreach (string site in Sites)
        {
            IEnumerable<string> own = rows.Where(row => row.StartsWith(site, StringComparison.Ordinal)).Prepend(Header);
            File.WriteAllLines(_directory[$"{site}.csv"], own.Select(row => row[(row.IndexOf(',') + 1)..]));
        }
    }

    /// <summary>No row is held out for testing, so that the planted people are trained on.</summary>
    private CliOutcome Train(string kind, Way way, bool isRegression)
    {
        string brief = kind switch
        {
            "trees" => "model.trees.count=20",
            "auto" => "model.candidates=[linear]",
            _ => "run.rounds=30",
        };
        if (way == Way.RunFile)
        {
            File.WriteAllText(_directory["try.conf"], $$"""
                model.kind = {{kind}}
                {{brief}}
                {{(kind is "trees" or "auto" ? "" : "run.cohort = 3, data.centres = 3")}}
                data { source = csv, label = y, regression = {{(isRegression ? "true" : "false")}}, test-share = 0 }
                data.csv { file = all.csv, key = site, group = person }
                """);
            return Run("run try.conf --out out");
        }

        string masks = way == Way.Folder ? "--masks" : "--set aggregation.encryption=none";
        CliOutcome created = Run($"init --to try north=north.csv south=south.csv east=east.csv --label y --model {kind} {masks} "
            + $"--set {brief} --set data.test-share=0 --set data.csv.group=person{(isRegression ? " --regression" : "")}");
        return created.Code == 0 ? Run("simulate try --out out") : created;
    }

    private double[] Predict(string[] rows)
    {
        File.WriteAllLines(_directory["new.csv"], ["years,job,shift,height,twin,bill", .. rows]);
        CliOutcome outcome = Run("predict --model out/model.safetensors --data new.csv --to predictions.csv");
        Assert.True(outcome.Code == 0, outcome.Errors);
        string[][] table = [.. File.ReadLines(_directory["predictions.csv"]).Select(line => line.Split(','))];
        return [.. table.Skip(1).Select(row => double.Parse(row[table[0].IndexOf("prediction")], CultureInfo.InvariantCulture))];
    }

    private string ReadModel() => File.ReadAllText(_directory["out/model.safetensors"]);

    private CliOutcome Run(string command) => CliProcess.Run(_directory.Path, command.Split(' '));
}

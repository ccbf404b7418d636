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

    // A complete schema, which lists the lone level too.
    private const string Schema = """
        data.schema { label = y, mean = 2, deviation = 2, columns = [
          { name = years, kind = number, mean = 18, deviation = 10 }
          { name = job, kind = category, values = [clerk, nurse, porter, chaplain] }
          { name = shift, kind = category, values = [day, night], missing = day }
          { name = height, kind = number, mean = 170, deviation = 12, missing = 170 }
          { name = twin, kind = number, mean = 0.01, deviation = 0.1 }
          { name = bill, kind = number, mean = 50, deviation = 30 }
        ] }
        """;

    private static readonly string[] Sites = ["north", "south", "east"];

    // Person n alone has trait n, which replaces feature n + 1.
    private readonly string[] _traits = ["chaplain", "", "", "1", "7654321"];

    private readonly WorkDirectory _directory = new();

    public enum Way
    {
        RunFile,
        Folder,
        UnmaskedFolder,
        NarrowFolder,
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("linear", Way.RunFile, 1)]
    [InlineData("linear", Way.Folder, 4)]
    [InlineData("mlp", Way.RunFile, 6)]
    [InlineData("mlp", Way.Folder, 1)]
    [InlineData("mlp", Way.UnmaskedFolder, 4)]
    [InlineData("mlp", Way.NarrowFolder, 1)]
    [InlineData("trees", Way.RunFile, 6)]
    [InlineData("trees", Way.Folder, 1)]
    [InlineData("auto", Way.RunFile, 1)]
    [InlineData("auto", Way.Folder, 6)]
    [InlineData("auto", Way.UnmaskedFolder, 1)]
    public void A_lone_trait_does_not_predict_its_persons_label(string kind, Way way, int rowsPerPerson)
    {
        PlantTraits(rowsPerPerson, new Random(rowsPerPerson + (int)way));

        CliOutcome run = Train(kind, way, isRegression: true);

        Assert.True(run.Code == 0, run.Errors);
        Assert.DoesNotContain("chaplain", ReadModel());
        AssertNoTraitShows();
    }

    [Theory]
    [InlineData("linear", Way.RunFile)]
    [InlineData("linear", Way.Folder)]
    [InlineData("mlp", Way.RunFile)]
    [InlineData("mlp", Way.Folder)]
    public void A_schema_with_its_own_scales_keeps_them_and_is_counted_too(string kind, Way way)
    {
        // Nothing clips the extreme, so it lies at 20 deviations, where an extrapolation is still near the usual label.
        _traits[^1] = "650";
        PlantTraits(rowsPerPerson: 4, new Random((int)way));

        CliOutcome run = Train(kind, way, isRegression: true, Schema);

        Assert.True(run.Code == 0, run.Errors);
        Assert.Contains("""\"mean\":18,\"deviation\":10""", ReadModel());
        AssertNoTraitShows();
    }

    [Theory]
    [InlineData("linear", Way.Folder)]
    [InlineData("mlp", Way.RunFile)]
    [InlineData("mlp", Way.Folder)]
    public void A_scarce_level_or_flag_gets_the_prediction_of_the_usual_value(string kind, Way way)
    {
        PlantTraits(rowsPerPerson: 1, new Random(2));

        Assert.Equal(0, Train(kind, way, isRegression: true).Code);

        // An empty job is filled with the usual one.
        double[] predicted = Predict([Usual.Replace("clerk", ""), Plant(Usual, trait: 0), Usual, Plant(Usual, trait: 3)]);
        Assert.Equal(predicted[0], predicted[1], tolerance: 1e-3);
        Assert.Equal(predicted[2], predicted[3], tolerance: 1e-3);
    }

    [Theory]
    [InlineData(Way.RunFile)]
    [InlineData(Way.Folder)]
    public void A_network_learns_a_flag_that_is_rare_only_at_each_site(Way way)
    {
        var random = new Random(1);
        WriteTables(rowsPerPerson: 1, person => person < 9
            ? Plant(DrawPerson(random, years => $"{(years / 10) + Bonus}"), trait: 3)
            : DrawPerson(random, years => $"{(years / 10.0) + random.NextDouble():F2}"));

        Assert.Equal(0, Train("mlp", way, isRegression: true).Code);

        double[] predicted = Predict([Usual, Plant(Usual, trait: 3)]);
        Assert.InRange(predicted[1] - predicted[0], 0.5 * Bonus, 1.5 * Bonus);
    }

    [Theory]
    [InlineData("glm --family gaussian --formula y~years+job --set analysis.levels.job=[clerk,nurse,porter,chaplain]")]
    [InlineData("glm --family gaussian --formula y~years+twin")]
    [InlineData("cox --formula Surv(height,shift)~years+twin")]
    public void An_analysis_refuses_a_term_that_one_person_with_many_rows_has(string analysis)
    {
        var random = new Random(1);
        WriteTables(rowsPerPerson: 8, person =>
        {
            string row = DrawPerson(random, years => $"{years}").Replace("night", "1").Replace("day", "0");
            return person == 0 ? Plant(Plant(row, trait: 0), trait: 3) : row;
        });

        CliOutcome created =
            Run($"init --to try north=north.csv south=south.csv east=east.csv --set data.csv.group=person --analysis {analysis}");
        CliOutcome run = created.Code == 0 ? Run("simulate try --out out") : created;

        Assert.NotEqual(0, run.Code);
        Assert.Contains("singles out fewer people than", run.Errors);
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

    private void PlantTraits(int rowsPerPerson, Random random) => WriteTables(rowsPerPerson, person => person < _traits.Length
        ? Plant(DrawPerson(random, years => $"{(years / 10) + Bonus}"), person)
        : DrawPerson(random, years => $"{(years / 10.0) + random.NextDouble():F2}"));

    private void AssertNoTraitShows()
    {
        double[] predicted = Predict([Usual, .. _traits.Select((_, trait) => Plant(Usual, trait))]);
        Assert.InRange(predicted[0], 2, 6);
        Assert.All(predicted, each => Assert.InRange(each - predicted[0], -Bonus / 4.0, Bonus / 4.0));
    }

    private string Plant(string row, int trait)
    {
        string[] cells = row.Split(',');
        cells[1 + trait] = _traits[trait];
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
    private CliOutcome Train(string kind, Way way, bool isRegression, string settings = "")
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
                {{settings}}
                """);
            return Run("run try.conf --out out");
        }

        string masks = way switch
        {
            Way.NarrowFolder => " --masks",
            Way.UnmaskedFolder => " --set aggregation.encryption=none",
            _ => "",
        };
        CliOutcome created = Run($"init --to try north=north.csv south=south.csv east=east.csv --label y --model {kind}{masks} "
            + $"--set {brief} --set data.test-share=0 --set data.csv.group=person{(isRegression ? " --regression" : "")}");
        if (created.Code != 0)
        {
            return created;
        }

        File.AppendAllText(_directory["try/run.conf"], $"\n{settings}\n");
        return Run("simulate try --out out");
    }

    private double[] Predict(string[] rows)
    {
        File.WriteAllLines(_directory["new.csv"], ["years,job,shift,height,twin,bill", .. rows]);

        // Whoever holds the model can confirm an extreme value, so the refusal of such a row protects nobody.
        CliOutcome outcome = Run(
            "predict --model out/model.safetensors --data new.csv --to predictions.csv --set data.csv.confirmed-values+=bill");
        Assert.True(outcome.Code == 0, outcome.Errors);
        string[][] table = [.. File.ReadLines(_directory["predictions.csv"]).Select(line => line.Split(','))];
        return [.. table.Skip(1).Select(row => double.Parse(row[table[0].IndexOf("prediction")], CultureInfo.InvariantCulture))];
    }

    private string ReadModel() => File.ReadAllText(_directory["out/model.safetensors"]);

    private CliOutcome Run(string command) => CliProcess.Run(_directory.Path, command.Split(' '));
}

using System.Text.RegularExpressions;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Cli.Joining;
using FedActors.Configuration;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;

namespace FedActors.Cli.Tests;

/// <summary>
/// Each site has 30 logins of its own, and 24 diagnoses of which four are its own. A rehearsal's results hold all that the sites
/// have described.
/// </summary>
public sealed class WithheldListTests : IDisposable
{
    private const string Trees = "--model trees --set model.trees.count=2", Rounds = "--model softmax --set run.rounds=2";
    private const string Glm = "--analysis glm --family binomial --formula";

    private static readonly string[] Sites = ["a", "b", "c"];

    private readonly WorkDirectory _directory = new();

    public WithheldListTests() => Write("login,diagnosis,age,ill", (site, random) =>
    {
        (int staff, int code) = (Math.Min(random.Next(30), random.Next(60)), random.Next(24));
        string diagnosis = code < 20 ? $"{(char)('A' + code)}{10 + code}.1" : $"Z{site[0]}.{code}";
        return $"user{site}{(char)('a' + (staff % 6))}{(char)('k' + (staff / 6))},{diagnosis},{random.Next(20, 90)},"
            + (random.Next(10) < (code % 2 == 0 ? 8 : 2) ? "yes" : "no");
    });

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData($"--label ill {Trees}")]
    [InlineData($"--label ill {Rounds}")]
    [InlineData($"--label ill {Trees} --set data.columns=[login,diagnosis,age]")]
    [InlineData($"--label diagnosis {Trees}")]
    [InlineData($"--label diagnosis {Rounds}")]
    [InlineData($"{Glm} ill~diagnosis+age")]
    [InlineData("--analysis describe")]
    public void Only_values_that_several_files_have_leave_and_the_rest_are_other(string options)
    {
        Init(options);

        string results = Rehearse("out");

        Assert.Contains("B11.1", results);
        Assert.Contains("other", results);
        Assert.DoesNotMatch(@"user[abc]|Z[abc]\.", results);
    }

    [Theory]
    [InlineData($"--label login {Trees}")]
    [InlineData($"--label login {Rounds}")]
    [InlineData($"{Glm} ill~login")]
    [InlineData($"{Glm} ill~login --set data.where=\"login\u00A0in\u00A0(useraak,userbak,usercak)\"")]
    [InlineData($"{Glm} ill~copy --set data.derive.copy=\"ifelse(age>0,login,NA)\"")]
    public void Naming_a_list_allows_nothing(string options)
    {
        CliOutcome init = Try(FormatInit(options));

        Assert.Equal(3, init.Code);
        Assert.Matches("the run needs the values of \"(login|copy)\".* --set 'data.csv.categorical", init.Errors);
    }

    [Fact]
    public void A_run_that_lists_the_values_gets_them()
    {
        Write("unit,ill", (_, random) => $"k{random.Next(11, 26)}x0,{random.Next(2)}");
        string levels = string.Join(',', Enumerable.Range(11, 15).Select(number => $"k{number}x0"));
        Run($"init --to study a b c {Glm} ill~unit --set analysis.levels.unit=[{levels}]");
        Array.ForEach(Sites, site => File.Copy(_directory[$"{site}.csv"], _directory[$"study/kits/{site}/data.csv"]));

        Assert.Contains("k25x0", Rehearse("out"));
    }

    [Fact]
    public void Init_shows_each_list_once_and_either_pasted_answer_allows_it()
    {
        string printed = Init($"--label ill {Trees}");
        Assert.Matches(@"\n  diagnosis: 12 of 32 frequent values, such as ""Z.*; they explain \d+ % of ill\n", printed);
        Assert.Single(Regex.Matches(printed, @"\n  login: \d+ frequent values, such as ""user"));

        Run(Regex.Match(printed, "site allow diagnosis .*").Value);
        Assert.Equal(32, CountDiagnoses("allowed"));

        Directory.Delete(_directory["study"], recursive: true);
        Init($"--label ill {Trees} --set {Regex.Match(printed, "--set '(data.csv.categorical.*diagnosis.*)'").Groups[1].Value}");
        Assert.Equal(32, CountDiagnoses("again"));
    }

    [Fact]
    public void An_allowed_column_that_does_not_exist_gets_the_nearest_name()
    {
        Assert.Contains(
            "nearest name is \"diagnosis\"", Try(FormatInit("--label ill --set data.csv.categorical=[diagnose]")).Errors);
        Init($"--label ill {Trees}");
        Assert.Contains("Did you mean \"diagnosis\"?", Try("site allow diagnose --kit study/kits/a").Errors);

        File.AppendAllText(_directory["study/kits/a/node.conf"], "data.csv.categorical = [diagnose]\n");
        Assert.Matches("warning: .*nearest name is \"diagnosis\"", Run("simulate study --out out"));
    }

    [Fact]
    public void Join_shows_each_list_once_with_its_worth_and_records_it_in_the_kit()
    {
        ConfigSection stated = ConfigurationLoader.Parse("node.seeds = [\"https://localhost:7443\"]\n"
            + "data { source = csv, csv.file = \"../a.csv\", label = ill }", "--set", []);

        JoinedTable table = JoinedTable.Inspect(TabularSettings.Reader.ReadNode(stated), stated, _directory["kit"]);

        Assert.Single(table.Lines, line => Regex.IsMatch(line, "diagnosis: 24 frequent values, such as .* % of ill"));
        Assert.Single(table.Lines, line => line.Contains("site allow diagnosis --kit", StringComparison.Ordinal));
        Assert.Equal("data.csv.shared-values = { \"login\" = [], \"diagnosis\" = [] }\n", table.Settings);
    }

    [Theory]
    [InlineData("patient_id,age", "patient_id")]
    [InlineData("patient_id,doctor_id", "patient_id")]
    [InlineData("mrn,patient_id", "mrn")]
    [InlineData("doctor_id,age", null)]
    public void The_subject_becomes_the_person_also_with_few_people(string columns, string? person)
    {
        WritePeople(columns);

        string printed = Init("--label ill --model logistic");

        Assert.Equal(person ?? "", Regex.Match(printed, @"\n  (\w+) .* person  ").Groups[1].Value);
        Assert.Equal(person is not null, Rehearse("out").Contains("with data.csv.group", StringComparison.Ordinal));
    }

    [Fact]
    public void Several_subjects_are_a_question_with_an_answer_for_each_and_for_none()
    {
        WritePeople("patient_id,user_id");

        string[] answers = [.. Regex.Matches(Try(FormatInit("--label ill")).Errors, "--set '?([^'\n]*)")
            .Select(each => each.Groups[1].Value)];

        Assert.Equal(["data.csv.group=\"patient_id\"", "data.csv.group=\"user_id\"", "data.csv.group=null"], answers);
        Assert.Contains("Each row counts as one person", Init($"--label ill --set {answers[2]}"));
    }

    [Theory]
    [InlineData("01/02/2027", "abc")]
    [InlineData("0#/02/2027", "a")]
    public void A_doubt_about_a_column_that_the_run_does_not_use_stops_nothing(string date, string holders)
    {
        string Add(string site, string cell) => holders.Contains(site, StringComparison.Ordinal) ? $",{cell}" : "";
        Write(site => $"age,ill{Add(site, "seen")}", (site, random) =>
            $"{random.Next(20, 90)},{random.Next(2)}{Add(site, date.Replace("#", $"{random.Next(1, 10)}"))}");

        Init($"--label ill {Trees}");

        Assert.Matches("\"seen\" is skipped", Run("simulate study --out out"));
    }

    private void WritePeople(string columns) => Write($"{columns},dose,ill", (site, random) =>
    {
        int patient = (100 * site[0]) + random.Next(12);
        string Draw(string column) => column switch
        {
            "patient_id" => $"{patient}",
            "mrn" => $"M{7 * patient:000000}",
            "age" => $"{random.Next(20, 90)}",
            _ => $"S{site[0]}{random.Next(12):000}",
        };
        return $"{string.Join(',', columns.Split(',').Select(Draw))},{random.Next(50)},{random.Next(2)}";
    });

    private void Write(string header, Func<string, Random, string> draw) => Write(_ => header, draw);

    private void Write(Func<string, string> header, Func<string, Random, string> draw)
    {
        foreach (string site in Sites)
        {
            var random = new Random(site[0]);
            File.WriteAllLines(
                _directory[$"{site}.csv"], [header(site), .. Enumerable.Range(0, 600).Select(_ => draw(site, random))]);
        }
    }

    private int CountDiagnoses(string folder)
    {
        Assert.DoesNotMatch("user[abc]", Rehearse(folder));
        return SavedModel.Open(_directory[$"{folder}/{SavedModel.FileName}"]).Card.Schema!.Columns
            .Single(column => column.Name == "diagnosis").Categories.Count;
    }

    /// <summary>Returns the text of all files of the result.</summary>
    private string Rehearse(string folder)
    {
        Run($"simulate study --out {folder}");
        return string.Concat(Directory.GetFiles(_directory[folder], "*", SearchOption.AllDirectories).Select(File.ReadAllText));
    }

    private static string FormatInit(string options) => $"init --to study a=a.csv b=b.csv c=c.csv {options}";

    private string Init(string options) => Run(FormatInit(options));

    /// <summary>A no-break space stands for a space within an argument.</summary>
    private CliOutcome Try(string command) =>
        CliProcess.Run(_directory.Path, [.. command.Split(' ').Select(word => word.Replace('\u00A0', ' '))]);

    private string Run(string command)
    {
        CliOutcome outcome = Try(command);
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome.Output + outcome.Errors;
    }
}

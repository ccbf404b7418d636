using System.Globalization;
using System.Text.RegularExpressions;
using FedActors.Analyses.SavedModels.Inference;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Tests the table of columns, from <c>init</c> to the model.</summary>
public sealed class InitColumnsTests : IDisposable
{
    private const string Trees = "--label died --model trees --set model.trees.count=3";
    private const string Linear = "--label died --set run.rounds=3";

    private static readonly string[] Sites = ["north", "south", "east"];

    private readonly WorkDirectory _directory = new();

    public InitColumnsTests() => Array.ForEach(Sites, site => Write(site));

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public void Init_drafts_one_kind_for_all_sites_and_edits_take_effect(string model)
    {
        string printed = Init($"{model} --set data.ignored=[days]");

        Assert.Matches(@"diagnosis +category +feature +some sites have numbers", printed);
        Assert.Matches("(?s)stay +category +unused .*lease +number +feature.*died +yes-no +label", printed);
        Assert.Equal("age diagnosis:414,428,V57 lease", Rehearse("first"));

        Edit("age", "role = feature", "role = unused");
        Edit("days", "role = unused", "role = feature");
        Edit("days", "kind = number", "kind = category");

        Assert.Equal("days:1,2,3 diagnosis:414,428,V57 lease", Rehearse("second"));
    }

    [Fact]
    public void A_private_run_leaves_out_a_column_that_an_edit_has_made_unused()
    {
        Init("--label died --model logistic --epsilon 8 --confirm-public --set data.ignored=[lease]");
        Edit("age", "role = feature", "role = unused");
        Edit("days", "kind = number", "kind = category");

        Assert.Contains("data.table.days has no effect", Run("simulate study --out first"));
        Assert.Equal("days diagnosis:(missing),414,428,V57", DescribeModel("first"));
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public void Sites_without_a_table_agree_on_the_kinds_and_the_run_returns_them(string model)
    {
        Init(model);
        string expected = Rehearse("drafted");
        Array.ForEach(Directory.GetFiles(_directory["study"], "columns.conf", SearchOption.AllDirectories), File.Delete);

        Assert.Equal(expected, Rehearse("agreed"));
        Run("up study --exit-when-run-ends");
        Assert.Equal(expected, DescribeModel("study/results/study"));

        // With the returned table, the codes stay categories although V57 has gone.
        File.Copy(_directory["study/results/study/agreed-columns.conf"], _directory["study/columns.conf"]);
        Write("south", diagnoses: ["428", "414"]);
        Assert.Equal(expected.Replace(",V57", ""), Rehearse("next"));
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(Linear)]
    public void A_file_that_contradicts_the_table_is_named_and_only_its_site_gets_the_example(string model)
    {
        Init(model);
        Write("east", change: cells => cells[2] = $"{cells[2]} or more days".Replace("1 or more days", "brief"));

        string[] parts = Try("simulate study").Errors.Split("Its log would say");

        Assert.Matches("east declines the run: .*column \"days\"", parts[0]);
        Assert.DoesNotMatch("brief|or more", parts[0]);
        Assert.Matches("east.csv: column \"days\": line 2: \".*\" is not a number, which the table", parts[1]);
    }

    [Fact]
    public void All_questions_come_at_once_and_their_answers_can_be_pasted()
    {
        Write("north", change: cells => cells[1] = cells[0].EndsWith("07", StringComparison.Ordinal) ? "adult" : cells[1]);
        Write("east", change: cells => cells[2] = cells[2] == "1" ? "short" : "long");
        foreach (string site in Sites)
        {
            File.WriteAllLines(_directory[$"{site}.csv"], File.ReadAllLines(_directory[$"{site}.csv"])
                .Select((line, row) => row == 0 ? $"{line},seen" : $"{line},0{1 + (row % 9)}/0{1 + (row % 7)}/2024"));
        }

        CliOutcome asked = Try(FormatInit(Trees));

        Assert.Equal(3, asked.Code);
        Assert.Matches("(?s)3 questions.*north.csv: column \"age\".*column \"seen\".*column \"days\" has numbers", asked.Errors);
        Assert.False(Directory.Exists(_directory["study"]));
        IEnumerable<string> firstAnswers =
            Regex.Matches(asked.Errors, @"  \d\. .*\n.*?: (--set .*)").Select(answer => answer.Groups[1].Value.Replace("'", ""));
        Init($"{Trees} {string.Join(' ', firstAnswers)}");
        Assert.Equal("age days:1,2,3,long,short diagnosis:414,428,V57 lease seen", Rehearse("answered"));
    }

    [Theory]
    [InlineData("0.#万元", "0元")]
    [InlineData("0.#万", "0")]
    public void Sites_read_their_numerals_in_one_unit(string large, string plain)
    {
        CultureInfo culture = CultureInfo.InvariantCulture;
        void WriteLeases(string site, string format, double unit) =>
            Write(site, change: cells => cells[4] = (int.Parse(cells[1], culture) * 1000 / unit).ToString(format, culture));
        WriteLeases("north", plain, unit: 1);
        WriteLeases("south", plain, unit: 1);
        WriteLeases("east", large, unit: 10_000);
        Init($"{Linear} --set data.ignored=[age]");
        Rehearse("drafted");
        Array.ForEach(Directory.GetFiles(_directory["study"], "columns.conf", SearchOption.AllDirectories), File.Delete);

        Run("up study --exit-when-run-ends");

        Assert.All(["drafted", "study/results/study"], directory => Assert.InRange(
            SavedModel.Open(_directory[$"{directory}/{SavedModel.FileName}"]).Card.Schema!.Columns
                .Single(column => column.Name == "lease").Mean, 50_000, 60_000));
    }

    [Fact]
    public void A_label_in_another_numeral_is_scored_in_the_unit_of_the_model()
    {
        static string Price(string[] cells, double unit) =>
            (int.Parse(cells[1], CultureInfo.InvariantCulture) * 1000 / unit).ToString(CultureInfo.InvariantCulture);
        Write("north", change: cells => cells[4] = $"{Price(cells, 1)}元");
        Write("south", change: cells => cells[4] = $"{Price(cells, 1)}元");
        Write("east", change: cells => cells[4] = $"{Price(cells, 10_000)}万元");
        Init("--label lease --regression --model trees --set model.trees.count=60");
        Rehearse("priced");

        string said = Run("predict --model priced --data east.csv --to prices.csv");

        Assert.Contains("is in 万元, but the predictions are in 元", said);
        Assert.Matches(@"R2 (0\.9|1)", said);
    }

    [Fact]
    public void A_marker_such_as_minus_999_gets_one_question_with_its_answers()
    {
        Array.ForEach(Sites, site => Write(site, change: cells => cells[1] = cells[2] == "1" ? "-999" : cells[1]));

        CliOutcome asked = Try(FormatInit(Trees));

        Assert.Equal(3, asked.Code);
        Assert.Single(Regex.Matches(asked.Errors, "column \"age\": some values lie far from all others: -999"));
        Assert.Contains("data.csv.missing+=\"-999\"", asked.Errors);
        Assert.DoesNotContain("lie far from", Init($"{Trees} --set data.csv.missing+=\"-999\""));
    }

    [Theory]
    [InlineData("--analysis glm --family binomial --formula died~age+days")]
    [InlineData("--label died --model logistic --epsilon 8 --set person-privacy.numbers=[age,days] "
        + "--set person-privacy.levels.died=[no,yes]")]
    public void One_refusal_asks_about_a_code_and_a_unit_and_its_answers_settle_both(string job)
    {
        int row = 0;
        Write("north", change: cells => cells[2] = ++row % 30 == 0 ? "-999" : cells[2]);
        Write("east", change: cells => cells[1] = $"{12 * int.Parse(cells[1], CultureInfo.InvariantCulture)}");

        string asked = Try(FormatInit(job)).Errors;

        Assert.Contains("init has 2 questions", asked);
        string missing = Regex.Match(asked, "--set '(data.csv.missing.*)'").Groups[1].Value;
        string conversion = Regex.Match(asked, "--set-at '(east:.*)'").Groups[1].Value.Replace("FACTOR", "12");
        CliOutcome answered =
            CliProcess.Run(_directory.Path, [.. FormatInit(job).Split(' '), "--set", missing, "--set-at", conversion]);
        Assert.True(answered.Code == 0, answered.Errors);
        Assert.Equal([false, false, true],
            Sites.Select(site => File.ReadAllText(_directory[$"study/kits/{site}/node.conf"]).Contains("/ 12")));
    }

    [Theory]
    [InlineData("west:data.csv.dates=day-first", "no site of that name")]
    [InlineData("data.csv.dates=day-first", "expected SITE:path=value")]
    [InlineData("east:run.rounds=3", "run.rounds is no setting of one site")]
    public void A_setting_for_one_site_needs_that_site_and_a_setting_of_a_node(string value, string problem) =>
        Assert.Contains(problem, Try(FormatInit($"{Trees} --set-at {value}")).Errors);

    [Fact]
    public void A_site_without_a_table_takes_its_own_settings()
    {
        CliOutcome made = Try("init north south --no-run --set data.source=none --to study --set-at north:trainer.batch-max=8");

        bool HasLimit(string site) => File.ReadAllText(_directory[$"study/kits/{site}/node.conf"]).Contains("batch-max = 8");
        Assert.Equal((0, true, false), (made.Code, HasLimit("north"), HasLimit("south")));
    }

    [Fact]
    public void A_private_run_with_declared_columns_asks_about_a_doubled_table()
    {
        const string Job = "--label died --model logistic --epsilon 8 --set person-privacy.numbers=[age,days] "
            + "--set person-privacy.levels.died=[no,yes]";
        int row = 0;
        Write("east", change: cells => (cells[0], cells[2]) = ("", $"{1 + (++row / 150.0)}"));
        File.AppendAllLines(_directory["east.csv"], File.ReadAllLines(_directory["east.csv"])[1..]);

        Assert.Contains("many rows of east are duplicates", Try(FormatInit(Job)).Errors);
        Init($"{Job} --set-at east:data.csv.confirmed-copies=true");
    }

    [Theory]
    [InlineData(Trees, 4, true)]
    [InlineData(Linear, 4, true)]
    [InlineData(Trees, 1, false)]
    public void A_class_that_is_rare_at_each_site_is_kept_if_all_together_have_enough_of_it(string model, int each, bool isKept)
    {
        foreach (string site in Sites)
        {
            int row = 0;
            Write(site, change: cells => cells[5] = ++row <= each ? "moved" : cells[5]);
        }

        Init(model);
        Run("simulate study --out first");

        Assert.Equal(isKept, File.ReadAllText(_directory["study/run.conf"]).Contains("moved"));
        Assert.Equal(isKept, SavedModel.Open(_directory["first/model.safetensors"]).Card.Schema!.Label.Classes.Contains("moved"));
    }

    [Fact]
    public void A_run_file_without_a_model_trains_auto_unless_it_excludes_that_or_has_begun()
    {
        File.WriteAllText(
            _directory["one.conf"], "name = one, data { source = csv, centres = 3, csv { file = north.csv, label = died } }");
        File.WriteAllText(_directory["own.conf"], "data.label = died");
        bool IsAuto(string folder) => SavedModel.Open(_directory[$"{folder}/{SavedModel.FileName}"]).ReadAuto() is not null;

        Run("run one.conf --out open");
        Run("run one.conf --out open --resume");
        Run("simulate one.conf --rounds 3 --out rounds");
        Run("run one.conf --set model.kind=softmax --out begun");
        Run("run one.conf --out begun --resume");

        Assert.Equal([true, false, false], [IsAuto("open"), IsAuto("rounds"), IsAuto("begun")]);
        Assert.Contains("a model of kind auto", Init("--run own.conf"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("model.kind = trees")]
    [InlineData("run.rounds = 2")]
    public void A_run_file_asks_about_a_series(string model)
    {
        IEnumerable<string> days = Enumerable.Range(0, 600)
            .Select(row => $"s{row % 3},{new DateOnly(2020, 1, 1).AddDays(row / 3):yyyy-MM-dd},{row * 7 % 11},{row * 5 % 7 < 3}");
        File.WriteAllLines(_directory["days.csv"], days.Prepend("site,day,dose,ill"));
        File.WriteAllText(_directory["one.conf"],
            "partition.kind = natural, data { source = csv, centres = 3, csv { file = days.csv, label = ill, key = site } }\n"
            + model);

        CliOutcome asked = Try("simulate one.conf");

        Assert.Equal(3, asked.Code);
        Assert.Contains("data.time-column=\"day\"", asked.Errors);
        Assert.DoesNotContain("series by", Run("simulate one.conf --set data.time-column=day"));
    }

    [Theory]
    [InlineData(Trees, "north")]
    [InlineData(Linear, "east")]
    public void A_reversed_label_is_asked_about_before_any_run(string model, string site)
    {
        Write(site, change: cells => cells[5] = cells[5] == "yes" ? "no" : "yes");

        Assert.Contains($"the label may be reversed at {site}:", Try(FormatInit(model)).Errors);
        Assert.False(Directory.Exists(_directory["study"]));
        Init($"{model} --set data.csv.confirmed-label=true");
    }

    [Theory]
    [InlineData("", "auto")]
    [InlineData("--masks --set data.ignored=[days] --set node.policy.cell-min=6", "auto")]
    [InlineData("--set run.rounds=3", "softmax")]
    [InlineData("--set node.policy.runs=[study]", "softmax")]
    [InlineData("--set strategy.name=fedprox", "softmax")]
    [InlineData("--set aggregation.encryption=none", "softmax")]
    public void The_default_model_is_auto_unless_a_setting_excludes_it(string options, string kind)
    {
        Init($"--label died {options}".TrimEnd());

        Assert.Matches($"model.kind ?= ?{kind}", File.ReadAllText(_directory["study/run.conf"]));
    }

    [Theory]
    [InlineData("--rounds 3")]
    [InlineData("--rounds 3 --set strategy.name=fedprox")]
    public void A_rehearsal_trains_the_linear_model_if_its_options_exclude_the_default(string options)
    {
        Init("--label died");

        CliOutcome rehearsal = Try($"simulate study {options}");

        Assert.Equal(0, rehearsal.Code);
        Assert.Contains("this run trains the linear model", rehearsal.Errors);
        Assert.Contains("all 3 rounds are committed", rehearsal.Output);
    }

    [Theory]
    [InlineData("--model auto", "", "--rounds 3")]
    [InlineData("", "", "--rounds 3 --set model.kind=auto")]
    [InlineData("", "run.rounds = 3", "")]
    public void Rounds_are_refused_if_the_user_or_the_same_file_names_auto(string model, string edit, string options)
    {
        Init($"--label died {model}".TrimEnd());
        File.AppendAllLines(_directory["study/run.conf"], [edit]);

        CliOutcome rehearsal = Try($"simulate study {options}".TrimEnd());

        Assert.NotEqual(0, rehearsal.Code);
        Assert.Matches("error: .*run.rounds.*has no effect with model.kind = auto", rehearsal.Errors);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(" --set data.time-column=null", false)]
    [InlineData(" --set validation.folds=3", false)]
    [InlineData(" --set data.ignored=[days]", false)]
    public void A_series_by_dates_is_tested_on_its_latest_rows(string options, bool isDrafted)
    {
        var day = new DateOnly(2020, 1, 1);
        Array.ForEach(Sites, site => Write(site, change: cells => cells[2] = $"{(day = day.AddDays(1)):yyyy-MM-dd}"));

        string printed = Init(Linear + options);

        Assert.Equal(isDrafted, printed.Contains("The rows are a series by \"days\"", StringComparison.Ordinal));
        Assert.Equal(isDrafted, Regex.IsMatch(File.ReadAllText(_directory["study/run.conf"]), "time-column ?= ?\"days\""));
    }

    [Fact]
    public void A_marker_in_an_unused_column_stops_nothing()
    {
        Array.ForEach(Sites, site => Write(site, change: cells => cells[1] = cells[2] == "1" ? "-999" : cells[1]));

        Init($"{Trees} --set data.ignored=[age]");

        Assert.DoesNotContain("age", Rehearse("without"));
    }

    [Fact]
    public void People_whose_rows_leave_no_room_for_a_leaf_are_refused_before_the_run()
    {
        Write("east", change: cells => cells[0] = cells[0].StartsWith("east-00", StringComparison.Ordinal) ? cells[0] : "east-x");

        Assert.Contains("one person has up to 290 rows", Try(FormatInit($"{Trees} --set data.csv.group=stay")).Errors);
    }

    [Fact]
    public void Curves_of_repeated_people_ask_for_the_permission_that_their_intervals_need()
    {
        const string Curves = "--analysis kaplan-meier --formula Surv(age,died)~1 --set data.csv.group=stay";
        Write("east", change: cells => cells[0] = cells[0][..^1]);

        Assert.Contains("--set 'node.policy.permissions=[event-times]'", Try(FormatInit(Curves)).Errors);
        Init($"{Curves} --set node.policy.permissions=[event-times]");
        Assert.Contains("jackknife", Run("simulate study --out out"));
    }

    [Fact]
    public void An_analysis_leaves_a_long_list_to_later_models()
    {
        foreach (string site in Sites)
        {
            IEnumerable<int> codes = Enumerable.Range(1, 1100).SelectMany(code => Enumerable.Repeat(code, 2 + (600 / code)));
            File.WriteAllLines(_directory[$"{site}.csv"],
                codes.Select((code, row) => $"{(char)('A' + (code % 26))}{code / 260}.{code / 26 % 10},{row % 70}").Prepend("dx,age"));
        }

        Assert.Matches("dx +category +feature", Init("--analysis describe"));
    }

    private void Write(string site, string[]? diagnoses = null, Action<string[]>? change = null)
    {
        var random = new Random(site[0]);
        diagnoses ??= site == "south" ? ["428", "414", "V57"] : ["428", "414"];
        string[] leases = site == "east" ? ["70年"] : ["40年", "50年", "70年"];
        string Draw(int row)
        {
            int age = random.Next(20, 90);
            string[] cells =
            [
                $"{site}-{row:000}", $"{age}", $"{random.Next(1, 4)}", diagnoses[random.Next(diagnoses.Length)],
                leases[random.Next(leases.Length)], random.Next(100) < age ? "yes" : "no",
            ];
            change?.Invoke(cells);
            return string.Join(',', cells);
        }

        File.WriteAllLines(
            _directory[$"{site}.csv"], Enumerable.Range(0, 300).Select(Draw).Prepend("stay,age,days,diagnosis,lease,died"));
    }

    private void Edit(string column, string from, string to) => File.WriteAllLines(
        _directory["study/columns.conf"], File.ReadAllLines(_directory["study/columns.conf"])
            .Select(line => line.StartsWith($"  \"{column}\"", StringComparison.Ordinal) ? line.Replace(from, to) : line));

    private string Rehearse(string directory)
    {
        Run($"simulate study --out {directory}");
        return DescribeModel(directory);
    }

    /// <summary>Returns the model's columns in alphabetical order, with the levels of its categories.</summary>
    private string DescribeModel(string directory) => string.Join(' ',
        from column in SavedModel.Open(_directory[$"{directory}/{SavedModel.FileName}"]).Card.Schema!.Columns
        orderby column.Name
        let levels = string.Join(',', column.Categories.Order(StringComparer.Ordinal))
        select column.HasCategories ? $"{column.Name}:{levels}" : column.Name);

    private static string FormatInit(string options) =>
        $"init --to study --port {FreePorts.Take()} north=north.csv south=south.csv east=east.csv {options}";

    private string Init(string options) => Run(FormatInit(options));

    private CliOutcome Try(string command) => CliProcess.Run(_directory.Path, command.Split(' '));

    private string Run(string command)
    {
        CliOutcome outcome = Try(command);
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome.Output + outcome.Errors;
    }
}

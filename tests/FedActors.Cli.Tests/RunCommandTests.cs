using System.Text.Json;

namespace FedActors.Cli.Tests;

public sealed class RunCommandTests : IDisposable
{
    private static readonly string[] JsonNames =
    [
        "scenario", "seed", "rounds", "committedRounds", "accuracy", "loss", "virtualSeconds", "wallSeconds",
        "clientUpdates", "stragglers", "dropouts", "joins", "modelDigest",
    ];

    // A manual run's first rounds do not depend on its length, so a prolonged run can be compared with a longer one.
    private static readonly string[] OnePass = ["--set", "training { automatic = false, epochs = 1 }"];

    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_run_prints_rounds_and_totals_and_keeps_its_model()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, "run", _directory.Configuration(4), "--out", "out", "--set", "training.batch-size=5");
        Assert.Equal((0, ""), (run.Code, run.Errors));
        Assert.Contains("round 4 of 4", run.Output, StringComparison.Ordinal);
        Assert.Matches("Next:(.|\n)* simulate .*--set training.batch-size=5 (.|\n)* partition .*--set training.batch-size=5 ", run.Output);
        CliOutcome show = CliProcess.Run(_directory.Path, "model", "show", "out/model.safetensors");
        Assert.Equal(0, show.Code);
        Assert.Contains("10x60", show.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void TensorBoard_finds_a_folder_for_the_run_and_one_for_each_centre_whoever_went_on_with_it()
    {
        string[] command = ["run", _directory.Configuration(3), "--out", "out", "--tensorboard", "my curves"];
        Assert.Equal(0, CliProcess.Run(_directory.Path, command).Code);
        Assert.Equal(0, CliProcess.Run(_directory.Path, [.. command, "--resume", "--rounds", "5"]).Code);
        string run = Assert.Single(Directory.GetDirectories(Path.Combine(_directory.Path, "my curves")));
        Assert.Equal(2, Directory.GetFiles(run, "events.out.tfevents.*").Length);
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(run, "centre-0"), "events.out.tfevents.*"));
    }

    [Fact]
    public void A_run_goes_on_by_the_columns_that_it_began_with_and_comes_to_the_same_model()
    {
        string[] command = ["run", "table.conf", "--json", "--set", "data.centres=3", "--set", "run.cohort=3", "--set", "training.epochs=1"];
        string Digest(string to, int rounds, params string[] more)
        {
            CliOutcome run = CliProcess.Run(_directory.Path, [.. command, "--out", to, "--rounds", $"{rounds}", .. more]);
            Assert.Equal(0, run.Code);
            return JsonDocument.Parse(run.Output).RootElement.GetProperty("modelDigest").GetString()!;
        }

        void Write(string names, Func<int, string> row) => File.WriteAllText(Path.Combine(_directory.Path, "table.csv"), $"{names}\n{string.Concat(Enumerable.Range(0, 60).Select(i => $"{row(i)}\n"))}");
        File.WriteAllText(Path.Combine(_directory.Path, "table.conf"), "data { source = csv, csv { file = table.csv, label = y } }\nmodel { kind = mlp, hidden = [4] }");
        Write("x,ward,y", i => $"{i * 17 % 23},{(i % 3 == 0 ? "icu" : "er")},{i % 2}");
        string whole = Digest("whole", 4);
        Digest("parted", 2);
        Write("y,new,ward,x", i => $"{i % 2},{i * 5 % 7},{(i % 3 == 0 ? "icu" : "er")},{i * 17 % 23}");
        Assert.Equal(whole, Digest("parted", 4, "--resume"));
    }

    [Fact]
    public void Json_is_one_object_with_the_promised_names_and_nothing_else()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, "run", _directory.Configuration(3), "--out", "out", "--json");
        Assert.Equal((0, ""), (run.Code, run.Errors));
        using JsonDocument json = JsonDocument.Parse(run.Output);
        Assert.Empty(JsonNames.Except(json.RootElement.EnumerateObject().Select(property => property.Name)));
        Assert.Equal(3, json.RootElement.GetProperty("committedRounds").GetInt32());
        Assert.Equal(15, json.RootElement.GetProperty("clientUpdates").GetInt64());
        Assert.Equal(64, json.RootElement.GetProperty("modelDigest").GetString()!.Length);
    }

    [Fact]
    public void Json_has_null_where_nobody_measured()
    {
        CliOutcome run = CliProcess.Run(
            _directory.Path, "run", _directory.Configuration(2), "--out", "out", "--json", "--set", "training.synthetic=true");
        Assert.Equal(0, run.Code);
        using JsonDocument json = JsonDocument.Parse(run.Output);
        Assert.Equal(JsonValueKind.Null, json.RootElement.GetProperty("accuracy").ValueKind);
    }

    [Fact]
    public void Rounds_that_are_there_are_continued_only_when_asked()
    {
        string file = _directory.Configuration(3);
        Assert.Equal(0, CliProcess.Run(_directory.Path, "run", file, "--out", "out").Code);
        CliOutcome again = CliProcess.Run(_directory.Path, "run", file, "--out", "out");
        Assert.Equal(2, again.Code);
        Assert.Contains("--resume", again.Errors, StringComparison.Ordinal);
        CliOutcome resumed = CliProcess.Run(_directory.Path, "run", file, "--out", "out", "--resume", "--set", "run.rounds=5");
        Assert.Equal(0, resumed.Code);
        Assert.DoesNotContain("round 3 of 5", resumed.Output, StringComparison.Ordinal);
        Assert.Contains("round 4 of 5", resumed.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Runs_whose_names_differ_only_in_letters_that_a_folder_cannot_have_keep_their_models_apart()
    {
        string file = _directory.Configuration(1);
        CliOutcome Run(string name, params string[] more) => CliProcess.Run(_directory.Path, ["run", file, "--set", $"name=\"{name}\"", "--json", .. more]);
        string Digest(CliOutcome run) => JsonDocument.Parse(run.Output).RootElement.GetProperty("modelDigest").GetString()!;
        CliOutcome[] runs = [Run("北京 医院"), Run("上海 医院", "--seed", "8"), Run("trial")];
        Assert.All(runs, run => Assert.Equal((0, ""), (run.Code, run.Errors)));

        string[] folders = [.. Directory.GetDirectories(_directory["runs"]).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];
        Assert.Equal(["_____", "_____-", "trial"], folders.Select(folder => folder[..Math.Min(folder.Length, 6)]));
        Assert.Contains(Digest(runs[0]), CliProcess.Run(_directory.Path, "model", "show", "runs/_____/model.safetensors").Output, StringComparison.Ordinal);
        Assert.Contains(Digest(runs[1]), CliProcess.Run(_directory.Path, "model", "show", $"runs/{folders[1]}/model.safetensors").Output, StringComparison.Ordinal);

        AssertOneError(Run("上海 医院", "--seed", "8"), 2);
        Assert.Equal(0, Run("上海 医院", "--seed", "8", "--resume", "--set", "run.rounds=2").Code);
        CliOutcome other = Run("third", "--out", "runs/trial");
        AssertOneError(other, 2);
        Assert.Contains("contains the rounds of run trial", other.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Runs_in_one_store_that_name_one_population_share_its_budget_and_verify()
    {
        string file = _directory.Configuration(1000, "privacy { mechanism = central, noise-multiplier = 1, epsilon = 2, delta = 1e-3 }");
        int Rounds(string name, params string[] more)
        {
            CliOutcome run = CliProcess.Run(_directory.Path, ["run", file, "--out", name, "--set", $"name={name}", "--json", .. more]);
            Assert.Equal((0, ""), (run.Code, run.Errors));
            using JsonDocument json = JsonDocument.Parse(run.Output);
            Assert.Contains("the privacy budget of population \"default\" is spent", json.RootElement.GetProperty("endDetail").GetString(), StringComparison.Ordinal);
            return json.RootElement.GetProperty("committedRounds").GetInt32();
        }

        int alone = Rounds("alone"), first = Rounds("first", "--store", "sqlite:shared"), second = Rounds("second", "--store", "sqlite:shared");

        Assert.InRange(alone, 2, 100);
        Assert.Equal((alone, 0), (first, second));
        foreach (string store in (string[])["sqlite:alone", "sqlite:shared"])
        {
            CliOutcome verified = CliProcess.Run(_directory.Path, "verify", "--store", store);
            Assert.Equal((0, ""), (verified.Code, verified.Errors));
            Assert.Contains($"{alone} privacy charges checked: sound", verified.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_query_is_trained_on_with_the_split_that_the_run_began_with_and_its_connection_is_written_nowhere()
    {
        using (var database = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={_directory["Hunter2.db"]};Pooling=false"))
        {
            database.Open();
            using var fill = new Microsoft.Data.Sqlite.SqliteCommand(
                "create table t as with recursive n(i) as (select 0 union all select i + 1 from n where i < 199) select i % 17 as x, i % 3 = 0 as y from n", database);
            fill.ExecuteNonQuery();
        }

        File.WriteAllText(_directory["q.conf"], "data { source = sql, centres = 2, label = y, where = \"x > 2\", sql { driver = sqlite, query = \"select * from t\" } }");
        string Model(string to, int rounds, params string[] more)
        {
            CliOutcome run = CliProcess.Run(_directory.Path, ["run", "q.conf", "--set", "data.sql.connection=Hunter2.db", "--out", to, "--rounds", $"{rounds}", .. more]);
            Assert.Equal((0, ""), (run.Code, run.Errors));
            Assert.DoesNotContain("Hunter2", run.Output, StringComparison.Ordinal);
            return Convert.ToHexString(File.ReadAllBytes(_directory[$"{to}/model.safetensors"]));
        }

        Model("out/parted", 2, ["--set", "data.split=shuffled", .. OnePass]);
        string resumed = Model("out/parted", 3, "--resume");

        Assert.Equal(Model("out/whole", 3, ["--set", "data.split=shuffled", .. OnePass, "--report", "out/report"]), resumed);
        Assert.NotEqual(Model("out/shared", 3, OnePass), resumed);
        Assert.DoesNotContain(Directory.GetFiles(_directory["out"], "*", SearchOption.AllDirectories), file => File.ReadAllBytes(file).AsSpan().IndexOf("Hunter2"u8) >= 0);
    }

    [Fact]
    public void A_table_that_was_trained_with_one_pass_a_round_goes_on_so_when_the_file_says_nothing_of_it()
    {
        File.WriteAllText(_directory["pairs.csv"], "x,y\n" + string.Concat(Enumerable.Range(0, 200).Select(i => $"{i % 7},{(i % 7 > 3 ? "b" : "a")}\n")));
        File.WriteAllText(_directory["pairs.conf"], "data { source = csv, centres = 2, csv { file = pairs.csv, label = y } }\nmodel.kind = logistic\nrun.cohort = 2\n");
        Assert.Equal(0, CliProcess.Run(_directory.Path, ["run", "pairs.conf", "--out", "out", "--rounds", "2", .. OnePass]).Code);
        CliOutcome resumed =
            CliProcess.RunFresh(_directory.Path, "run", "pairs.conf", "--out", "out", "--resume", "--rounds", "3");
        Assert.Equal((0, ""), (resumed.Code, resumed.Errors));
        Assert.Equal(0, CliProcess.Run(_directory.Path, ["run", "pairs.conf", "--out", "whole", "--rounds", "3", .. OnePass]).Code);
        Assert.Equal(File.ReadAllBytes(_directory["whole/model.safetensors"]), File.ReadAllBytes(_directory["out/model.safetensors"]));
    }

    [Theory]
    [InlineData("postgres://me@localhost/rounds")]
    [InlineData("shared")]
    public void A_store_that_one_process_cannot_keep_is_refused(string store)
    {
        CliOutcome run = CliProcess.Run(_directory.Path, "run", _directory.Configuration(2), "--out", "out", "--store", store);
        AssertOneError(run, 2);
        Assert.Contains("sqlite:DIRECTORY", run.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_directory["out"]));
    }

    [Fact]
    public void A_run_that_fails_ends_with_code_1_and_says_why()
    {
        string file = _directory.Configuration(3, "training { learning-rate = 1e30 }\nrun { attempts-max = 2 }");
        CliOutcome run = CliProcess.Run(_directory.Path, "run", file, "--out", "out", "--report", "report");
        AssertOneError(run, 1);
        Assert.Contains("failed", run.Errors, StringComparison.Ordinal);
        Assert.Contains("Failed attempts", File.ReadAllText(_directory["report/index.html"]), StringComparison.Ordinal);
    }

    [Fact]
    public void Ctrl_c_ends_a_run_and_the_printed_command_goes_on()
    {
        using CliProcess run = CliProcess.Start(_directory.Path, "run", _directory.Configuration(1_000_000), "--out", "out", "--report", "report");
        string? line;
        do
        {
            line = run.Output.ReadLine();
        }
        while (line is not null && !line.StartsWith("round ", StringComparison.Ordinal));

        Assert.NotNull(line);
        CliOutcome stopped = run.InterruptToEnd(out bool isPrompt);
        Assert.Equal(130, stopped.Code);
        Assert.Matches(@"stopped; \d+ of 1000000 rounds (is|are) committed", stopped.Errors);
        string goOn = stopped.Errors.Split('\n').Single(text => text.Contains("--resume")).Split("fedactors ")[1];
        CliOutcome resumed = CliProcess.Run(_directory.Path, [.. goOn.Split(' '), "--set", "run.rounds=1"]);
        Assert.Equal(0, resumed.Code);
        Assert.True(File.Exists(_directory["out/model.safetensors"]));
        Assert.True(!isPrompt || !Directory.EnumerateDirectories(_directory.Path, "*.partial").Any());
    }

    [Fact]
    public void A_report_replaces_a_report_and_nothing_else()
    {
        string file = _directory.Configuration(2);
        Assert.Equal(0, CliProcess.Run(_directory.Path, "run", file, "--out", "a", "--report", "report").Code);
        Assert.Equal(0, CliProcess.Run(_directory.Path, "run", file, "--out", "b", "--report", "report").Code);
        Assert.Equal(
            ["centres.csv", "index.html", "rounds.csv", "rounds.jsonl", "summary.json", "timeline.csv"],
            Directory.EnumerateFiles(_directory["report"]).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal));
        Assert.Contains("<title>round 2: training", File.ReadAllText(_directory["report/index.html"]), StringComparison.Ordinal);
        Directory.CreateDirectory(_directory["mine"]);
        File.WriteAllText(_directory["mine/notes.txt"], "keep me");
        CliOutcome refused = CliProcess.Run(_directory.Path, "run", file, "--out", "c", "--report", "mine");
        AssertOneError(refused, 2);
        Assert.False(Directory.Exists(_directory["c"]));
        Assert.Equal("keep me", File.ReadAllText(_directory["mine/notes.txt"]));
    }

    [Fact]
    public void A_wrong_setting_is_code_2_with_place_and_fix_and_leaves_nothing_behind()
    {
        string file = _directory.Configuration(2, "run { cohrt = 3 }");
        CliOutcome run = CliProcess.Run(_directory.Path, "run", file, "--out", "out", "--report", "report");
        AssertOneError(run, 2);
        Assert.Contains("try.conf:5:", run.Errors, StringComparison.Ordinal);
        Assert.Contains("cohort", run.Errors, StringComparison.Ordinal);
        Assert.Equal(["try.conf"], Directory.EnumerateFileSystemEntries(_directory.Path).Select(path => Path.GetFileName(path)));
    }

    [Fact]
    public void Missing_data_are_code_3()
    {
        string file = _directory.Configuration(2, "data { source = idx }\nmodel { kind = softmax }");
        CliOutcome run = CliProcess.Run(_directory.Path, "run", file, "--out", "out", "--data", "nowhere");
        AssertOneError(run, 3);
        Assert.Contains("nowhere", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Seed_and_rounds_of_the_command_line_win_over_the_file()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, "run", _directory.Configuration(9), "--out", "out", "--seed", "11", "--rounds", "1", "--json");
        Assert.Equal((0, ""), (run.Code, run.Errors));
        using JsonDocument json = JsonDocument.Parse(run.Output);
        Assert.Equal((11, 1), (json.RootElement.GetProperty("seed").GetInt32(), json.RootElement.GetProperty("rounds").GetInt32()));
        Assert.Equal("the only round is committed", json.RootElement.GetProperty("endDetail").GetString());
    }

    [Fact]
    public void Sections_of_a_simulated_world_are_said_to_be_ignored()
    {
        string file = _directory.Configuration(1, "network { loss = 0.1 }\nfaults { }");
        CliOutcome run = CliProcess.Run(_directory.Path, "run", file, "--out", "out");
        Assert.Equal(0, run.Code);
        string line = Assert.Single(run.Errors.TrimEnd().Split('\n'));
        Assert.Contains("network, faults in try.conf are ignored", line, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_is_no_model_is_told_with_what_is_wanted()
    {
        CliOutcome show = CliProcess.Run(_directory.Path, "model", "show", _directory.Configuration(1));
        AssertOneError(show, 3);
        Assert.Contains("Specify a .safetensors file", show.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_counter_beside_the_parameters_is_shown_too()
    {
        byte[] header = System.Text.Encoding.UTF8.GetBytes(
            """{"w":{"dtype":"F32","shape":[2],"data_offsets":[0,8]},"batches":{"dtype":"I64","shape":[],"data_offsets":[8,16]}}""");
        File.WriteAllBytes(_directory["norm.safetensors"], [.. BitConverter.GetBytes((long)header.Length), .. header, .. new byte[8], .. BitConverter.GetBytes(1234L)]);
        CliOutcome show = CliProcess.Run(_directory.Path, "model", "show", "norm.safetensors");
        Assert.Equal((0, ""), (show.Code, show.Errors));
        Assert.Contains("1234", show.Output, StringComparison.Ordinal);
        Assert.Contains("cannot be parameters, because their type is not F32, F16, BF16 or F64: batches (I64).", show.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_model_file_is_code_3()
    {
        File.WriteAllBytes(_directory["bad.safetensors"], [255, 255, 255, 255, 255, 255, 255, 127, 0]);
        AssertOneError(CliProcess.RunFresh(_directory.Path, "model", "show", "bad.safetensors"), 3);
    }

    [Fact]
    public void Who_holds_what_is_shown_and_drawn()
    {
        CliOutcome shown = CliProcess.Run(_directory.Path, "partition", _directory.Configuration(2), "--svg", "who.svg");
        Assert.Equal(0, shown.Code);
        Assert.Contains("30 sites", shown.Output, StringComparison.Ordinal);
        Assert.StartsWith("<svg", File.ReadAllText(_directory["who.svg"]), StringComparison.Ordinal);
    }

    internal static void AssertOneError(CliOutcome outcome, int code)
    {
        Assert.Equal(code, outcome.Code);
        Assert.Single(outcome.Errors.Split('\n'), line => line.StartsWith("fedactors: error: ", StringComparison.Ordinal));
        Assert.DoesNotContain("   at ", outcome.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("Exception", outcome.Errors, StringComparison.Ordinal);
    }
}

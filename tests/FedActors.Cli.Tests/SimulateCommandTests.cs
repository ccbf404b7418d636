using System.Text.Json;

namespace FedActors.Cli.Tests;

public sealed class SimulateCommandTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("[]", "finished")]
    [InlineData("[{ at = 0.001 s, kind = run-stop }]", "stopped")]
    public void The_json_names_the_outcome(string script, string outcome) => Assert.Equal(
        outcome, Json("quickstart", "--rounds", "3", "--set", $"faults.script={script}").GetProperty("outcome").GetString());

    [Fact]
    public void One_seed_gives_one_model_at_any_number_of_threads()
    {
        // Separate processes also differ in their hash codes.
        string[] command = ["simulate", Scenario("quickstart"), "--json", "--rounds", "3", "--seed", "11", "--threads"];
        string[] digests = [.. "124".Select(threads => Json(CliProcess.RunFresh(_directory.Path, [.. command, $"{threads}"]))
            .GetProperty("modelDigest").GetString()!)];
        Assert.Single(digests.Distinct());
        Assert.NotEqual(digests[0], Json("quickstart", "--rounds", "3", "--seed", "12").GetProperty("modelDigest").GetString());
    }

    [Fact]
    public void A_simulated_run_reports_what_its_json_says()
    {
        JsonElement json = Json("stragglers", "--rounds", "6", "--report", "report");
        using JsonDocument summary = JsonDocument.Parse(File.ReadAllText(_directory["report/summary.json"]));
        Assert.Equal(json.GetRawText(), summary.RootElement.GetRawText());
        Assert.Equal(6, json.GetProperty("committedRounds").GetInt32());
        Assert.True(json.GetProperty("stragglers").GetInt64() > 0);
        Assert.Contains("still working", File.ReadAllText(_directory["report/index.html"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fleet", 12, ">east<.*?<small>[^<]*shortened", ">island<.*?<small>[^<]*absent", "downloading", "uploading")]
    [InlineData("aggregator-crash", 10, "A new leader took over")]
    [InlineData("regions", 2, ">region 0<")]
    public void The_timeline_of_a_report_shows_what_the_scenario_scripts(string scenario, int rounds, params string[] patterns)
    {
        Json(scenario, "--rounds", $"{rounds}", "--report", "report");
        string timeline =
            File.ReadAllText(_directory["report/index.html"]).Split("<h2>Timeline</h2>\n")[1].Split("</section>")[0];
        Assert.All(patterns, pattern => Assert.Matches(pattern, timeline));
    }

    [Fact]
    public void A_report_does_not_draw_a_secret_sample()
    {
        File.WriteAllText(_directory["secret.conf"], """
            run { rounds = 2, cohort = 5 }, data { source = blobs, centres = 10 }
            privacy { mechanism = central, population = trial, noise-multiplier = 3, epsilon = 8, delta = 1e-3 }
            """);
        CliOutcome run = CliProcess.Run(_directory.Path, "simulate", "secret.conf", "--json", "--report", "report");

        Assert.Equal(0, run.Code);
        Assert.Contains("hides whole sites, which suits hundreds of them", run.Errors, StringComparison.Ordinal);
        Assert.Contains("This run has no timeline", File.ReadAllText(_directory["report/index.html"]), StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_run_prints_about_sixty_lines_and_what_to_do_next_with_the_same_settings()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, "simulate", Scenario("quickstart"), "--rounds", "300", "--set", "training.synthetic=true");
        Assert.Equal((0, ""), (run.Code, run.Errors));
        Assert.InRange(run.Output.Split('\n').Count(line => line.StartsWith("round ", StringComparison.Ordinal)), 30, 62);
        Assert.Matches(" run .*--rounds 300 --set training.synthetic=true ", run.Output);
    }

    [Fact]
    public void Ctrl_c_ends_a_simulation_and_leaves_no_half_report()
    {
        using CliProcess run = CliProcess.Start(_directory.Path, "simulate", Scenario("quickstart"), "--rounds", "1000000", "--report", "report");
        string? line;
        do
        {
            line = run.Output.ReadLine();
        }
        while (line is not null && !line.StartsWith("round ", StringComparison.Ordinal));

        CliOutcome stopped = run.InterruptToEnd(out bool isPrompt);
        Assert.Equal(130, stopped.Code);
        Assert.Contains("fedactors simulate ", stopped.Errors, StringComparison.Ordinal);

        // A report is either complete or absent. If there was no time to write it, its input files may remain next to its
        // directory.
        int files = Directory.Exists(_directory["report"]) ? Directory.EnumerateFiles(_directory["report"]).Count() : 0;
        Assert.True(files == 6 || (!isPrompt && files == 0), $"The report has {files} files.");
        Assert.True(!isPrompt || Directory.EnumerateFileSystemEntries(_directory.Path).Count() == 1);
    }

    [Fact]
    public void Ctrl_c_while_a_slow_disk_takes_the_report_leaves_none_of_it()
    {
        int code = CliWorker.InterruptWhileWriting(
            _directory.Path, "simulate", Scenario("quickstart"), "--rounds", "2", "--report", "report");

        Assert.Equal(130, code);
        Assert.False(Directory.Exists(_directory["report"]));
    }

    [Fact]
    public void A_scenario_with_a_table_prints_and_reports_it()
    {
        string[] small = ["--rounds", "2", "--set", "data.source=blobs", "--set", "data.idx=null", "--set", "table.rows.values=[mean, median]", "--set", "table.columns.values=[none, sign-flip]"];
        CliOutcome run = CliProcess.Run(_directory.Path, ["simulate", Scenario("byzantine"), "--report", "report", .. small]);
        Assert.Equal((0, ""), (run.Code, run.Errors));
        string[] lines = run.Output.Split('\n');
        Assert.Equal(["none", "sign-flip"], lines[1].Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Matches("^mean +[0-9.]+ % +[0-9.]+ %$", lines[2]);
        Assert.Matches("^median +[0-9.]+ % +[0-9.]+ %$", lines[3]);
        Assert.Equal(["index.html", "summary.json", "table.csv"], Directory.GetFiles(_directory["report"]).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.Equal(5, File.ReadAllLines(_directory["report/table.csv"]).Length);
        Assert.Contains("<th class=\"text\">median</th>", File.ReadAllText(_directory["report/index.html"]), StringComparison.Ordinal);
        Assert.Equal(File.ReadAllText(_directory["report/summary.json"]).Trim(), Json("byzantine", small).GetRawText());
        RunCommandTests.AssertOneError(CliProcess.Run(_directory.Path, ["simulate", Scenario("byzantine"), "--tensorboard", "curves", .. small]), 2);
    }

    [Fact]
    public void A_data_set_that_is_not_there_is_code_3()
    {
        CliOutcome run = CliProcess.Run(_directory.Path, "simulate", Scenario("fashion-mnist"), "--data", "nowhere", "--report", "report");
        RunCommandTests.AssertOneError(run, 3);
        Assert.False(Directory.Exists(_directory["report"]));
    }

    [Fact]
    public void Chaos_prints_one_json_object_and_holds()
    {
        CliOutcome chaos = CliProcess.Run(_directory.Path, "chaos", "--seeds", "3", "--json");
        Assert.Equal((0, ""), (chaos.Code, chaos.Errors));
        using JsonDocument json = JsonDocument.Parse(chaos.Output);
        Assert.Equal(3, json.RootElement.GetProperty("seeds").GetInt32());
        Assert.Equal(0, json.RootElement.GetProperty("failures").GetArrayLength());
    }

    [Fact]
    public void Concurrent_runs_each_have_a_result_and_a_report()
    {
        JsonElement[] runs = [.. Json("concurrent-runs", "--rounds", "2", "--report", "report").GetProperty("runs").EnumerateArray()];
        Assert.Equal([2, 20, 2], runs.Select(run => run.GetProperty("committedRounds").GetInt32()));
        Assert.All(runs, run => Assert.Equal(
            run.GetRawText(), File.ReadAllText(_directory[$"report/{run.GetProperty("scenario").GetString()}/summary.json"]).TrimEnd()));
    }

    private JsonElement Json(string scenario, params string[] arguments) =>
        Json(CliProcess.Run(_directory.Path, ["simulate", Scenario(scenario), "--json", .. arguments]));

    private static JsonElement Json(CliOutcome run)
    {
        Assert.Equal((0, ""), (run.Code, run.Errors));
        return JsonDocument.Parse(run.Output).RootElement;
    }

    private static string Scenario(string name) => Arguments.ConfigurationFile.Require($"hocon/scenarios/{name}.conf");
}

using System.Security.Cryptography;
using FedActors.Cli.Failures;
using FedActors.Learning.Models;
using Shared;

namespace FedActors.Cli.Tests.Faults;

/// <summary>Fails each step on the disk and each reply of the commands that replace a deployed model.</summary>
public sealed class ResultFaultTests(DeployedFederation federation) : IClassFixture<DeployedFederation>
{
    private const string Retrain = "retrain network --to deployed";

    private static readonly bool IsFullSweep = Environment.GetEnvironmentVariable("FEDACTORS_FULL_SWEEPS") == "1";

    // How often these are asked depends on timing, so only the first request of each is spoiled.
    private static readonly string[] Polled = ["/v1/status ", "/status?wait=true ", "/centres "];

    public static TheoryData<string, string> Commands { get; } = new()
    {
        { "results --run network --to deployed", "model.safetensors" },
        { "results --run trees --to deployed", "model.safetensors" },
        { "model export --run network --to deployed/model.safetensors", "model.safetensors" },
        { "model export --run network --to deployed/model.onnx", "model.onnx" },
        { "model export --run trees --to deployed/model.json", "model.json" },
        { Retrain, "model.safetensors" },
    };

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_failure_at_any_step_on_the_disk_leaves_the_old_model_or_the_new_one(string command, string model)
    {
        Trial clean = Try(command);
        Assert.True(clean.Outcome.Code == ExitCode.Done, $"{clean.Outcome}");
        string[] steps = clean.Steps;

        // Each file is renamed once. To compare two models, retrain first saves them in a temporary folder.
        int compared = command == Retrain ? 2 : 0;
        Assert.Equal(clean.After.Except(clean.Before).Count() + compared, steps.Count(step => step == "rename"));
        int[] chosen =
            [.. Enumerable.Range(1, steps.Length).Where(step => !IsSampled(command) || (steps.Length - step) % 6 == 2)];
        foreach (int step in chosen)
        {
            Trial trial = Try(command, step);

            Assert.Equal(steps[..step], trial.Steps);
            Assert.True(trial.Outcome.Code != ExitCode.Done, $"step {step}: {trial.Outcome}");
            RequireWhole(command, model, trial, clean);
            Assert.Empty(trial.After.Keys.Except(clean.After.Keys).Except(trial.Before.Keys));
            if (trial.Steps[^1] is "create" or "write" or "flush")
            {
                Assert.Equal(trial.Before, trial.After);
            }

            SettleLine(command, trial);
        }

        Report($"{command}: {chosen.Length} steps failed of {string.Join(", ", steps.CountBy(step => step))}");
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_failure_of_any_reply_leaves_the_old_model_or_the_new_one(string command, string model)
    {
        Trial clean = Try(command);
        Assert.True(clean.Outcome.Code == ExitCode.Done, $"{clean.Outcome}");
        string[] requests =
            [.. clean.Requests.Where(each => !Polled.Any(each.Contains) || each.EndsWith("#1;", StringComparison.Ordinal))];
        List<int> codes = [];
        foreach ((int index, string request) in requests.Index())
        {
            foreach (ReplyFault fault in ChooseFaults(command, index))
            {
                Trial trial = Try(command, request: request, fault: fault);
                RequireWhole(command, model, trial, clean);
                RequireHonestCode(trial, clean, request, fault);
                codes.AddRange(trial.Requests.Contains(request) ? [trial.Outcome.Code] : []);
                SettleLine(command, trial);
            }
        }

        Assert.True(codes.Count >= requests.Length - 2, $"Only {codes.Count} faults were met.");
        Report($"{command}: {requests.Length} replies, {codes.Count} faults, "
            + $"exit codes {string.Join(", ", codes.CountBy(code => code))}");
    }

    [Fact]
    public void A_seed_node_without_the_schema_gives_bare_tensors_but_not_in_the_place_of_a_model()
    {
        const string Schema = "GET /v1/runs/network/schema ";
        Trial replacing = Try("results --run network --to deployed", request: Schema, fault: ReplyFault.MissingRoute);
        Trial beside = Try("model export --run network --to deployed/bare", request: Schema, fault: ReplyFault.MissingRoute);

        Assert.Equal((ExitCode.BadInput, ExitCode.Done), (replacing.Outcome.Code, beside.Outcome.Code));
        Assert.Equal(replacing.Before, replacing.After);
        Assert.Contains("only the tensors", beside.Outcome.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("results --run network --wait --to deployed", "GET /v1/page/report")]
    [InlineData("results --run trees --wait --to deployed", "GET /v1/results")]
    [InlineData("model export --run network --to deployed/model.safetensors", "GET /v1/blobs")]
    public void A_reply_that_stays_malformed_ends_the_command(string command, string route)
    {
        Trial trial = Try(command, request: route, fault: ReplyFault.EmptyObject);

        Assert.Equal(ExitCode.Failed, trial.Outcome.Code);
        Assert.InRange(trial.Requests.Count(request => request.StartsWith(route, StringComparison.Ordinal)), 1, 5);
        Assert.Equal(trial.Before, trial.After);
    }

    [Theory]
    [InlineData("Forbidden", true)]
    [InlineData("HalfBody", true)]
    [InlineData("MissingRoute", true)]
    [InlineData("Unavailable", false)]
    public void A_check_for_renewals_warns_unless_its_failure_passes(string fault, bool warns)
    {
        string stamp = federation.Folder["trial/kits/operator/trust.checked"];
        File.WriteAllText(stamp, "");
        File.SetLastWriteTimeUtc(stamp, DateTime.UnixEpoch);

        Trial trial = Try("runs", request: "GET /v1/trust", fault: Enum.Parse<ReplyFault>(fault));
        File.Delete(stamp);

        Assert.Contains(trial.Requests, request => request.StartsWith("GET /v1/trust", StringComparison.Ordinal));
        Assert.Equal(
            (ExitCode.Done, warns), (trial.Outcome.Code, trial.Outcome.Errors.Contains("renewal", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("GET /v1/status")]
    [InlineData("GET /v1/page/report")]
    public void Up_that_is_to_exit_fails_on_a_malformed_reply(string route)
    {
        using var folder = new WorkDirectory();
        int port = FreePorts.Take();
        string init = $"init --to trial anna ben --port {port} --set run.rounds=1";
        Assert.Equal(ExitCode.Done, CliProcess.Run(folder.Path, init.Split(' ')).Code);
        using var relay = new FailingRelay(folder["trial/kits"], port);
        File.AppendAllText(folder["trial/kits/operator/operator.conf"], $"\noperator.seeds = [\"{relay.Address}\"]\n");
        relay.Plan(route, ReplyFault.HalfBody);

        CliOutcome up = CliProcess.Run(folder.Path, "up", "trial", "--exit-when-run-ends");

        Assert.Equal(ExitCode.Failed, up.Code);
        Assert.Contains("sent an invalid response", up.Errors, StringComparison.Ordinal);
    }

    /// <summary>Each call of retrain starts two runs, so only the full sweep gives it every fault at every place.</summary>
    private static bool IsSampled(string command) => command == Retrain && !IsFullSweep;

    private static ReplyFault[] ChooseFaults(string command, int request)
    {
        ReplyFault[] all = Enum.GetValues<ReplyFault>();
        return IsSampled(command) ? [all[request % all.Length]] : all;
    }

    private static void RequireHonestCode(Trial trial, Trial clean, string request, ReplyFault fault)
    {
        string what = $"{fault} at {request} {trial.Outcome}";
        if (trial.Outcome.Code != ExitCode.Done)
        {
            // Without any answer so far, a broken connection may as well be a wrong address.
            Assert.True(fault > ReplyFault.Cut || (fault, request) == (ReplyFault.Cut, "GET /v1/status #1;"), what);
            Assert.True(!trial.Before.Except(trial.After).Any(), what);
            return;
        }

        // A run that was stored without its settings has no report, and the command warns of that.
        bool lacksReport =
            fault == ReplyFault.MissingRoute && trial.Outcome.Errors.Contains("no report", StringComparison.Ordinal);
        bool lacksColumns = fault is ReplyFault.MissingRoute or ReplyFault.EmptyObject && request.Contains("/schema ");
        Assert.True(lacksReport || lacksColumns || ListNew(trial).SequenceEqual(ListNew(clean)), what);

        static IEnumerable<string> ListNew(Trial each) => each.After.Except(each.Before).Select(file => file.Key);
    }

    /// <summary>The report is asked for only after the verdict, when no run is open.</summary>
    private static bool IsForReport(string request) => request.StartsWith("GET /v1/page/report", StringComparison.Ordinal);

    private static void Report(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    private static string Hash(string file) => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)));

    private void RequireWhole(string command, string model, Trial trial, Trial clean)
    {
        if (trial.Outcome.Code != ExitCode.Done && trial.After[model] == trial.Before[model])
        {
            return;
        }

        Assert.True(trial.After[model] != trial.Before[model], $"The old model is still there: {trial.Outcome}");
        Assert.Equal(command == Retrain ? HashOwnExport(model) : clean.After[model], trial.After[model]);
    }

    /// <summary>Each call of retrain has another model, so that is fetched again without a fault.</summary>
    private string HashOwnExport(string model)
    {
        string file = federation.Folder[$"deployed/{model}"];
        string run = ModelCard.Read(new WeightsFile(file).Notes, file).RunId!;
        federation.Require($"model export --run {run} --to expected.safetensors --kit trial/kits/operator");
        return Hash(federation.Folder["expected.safetensors"]);
    }

    /// <summary>After a failure, the next call of retrain must succeed. It also ends the runs that were left open.</summary>
    private void SettleLine(string command, Trial trial)
    {
        if (command == Retrain && trial.Outcome.Code != ExitCode.Done && !trial.Requests.Any(IsForReport))
        {
            CliOutcome next = Try(command).Outcome;
            Assert.True(next.Code == ExitCode.Done, $"After {trial.Outcome}: {next}");
        }
    }

    private Trial Try(string command, int failingStep = 0, string? request = null, ReplyFault fault = default)
    {
        DeployOld();
        federation.AddRows(command == Retrain ? 5 : 0);
        federation.Relay.Plan(request, fault);
        SortedDictionary<string, string> before = HashDeployed();
        CliOutcome outcome = federation.Run(
            $"{FailingDisk.Argument} {failingStep} {command} --kit trial/kits/operator --seed {federation.Relay.Address}");
        return new Trial(outcome, before, HashDeployed(), federation.Relay.Requests);
    }

    private void DeployOld()
    {
        string deployed = federation.Folder["deployed"];
        if (Directory.Exists(deployed))
        {
            Directory.Delete(deployed, recursive: true);
        }

        Directory.CreateDirectory(Path.Combine(deployed, "report"));
        File.Copy(federation.Folder["old/model.safetensors"], Path.Combine(deployed, "model.safetensors"));
        string[] others = ["model.onnx", "model.json", "report/index.html", "report/summary.json"];
        Array.ForEach(others, name => File.WriteAllText(Path.Combine(deployed, name), "old"));
    }

    private SortedDictionary<string, string> HashDeployed() => new(
        Directory.GetFiles(federation.Folder["deployed"], "*", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetRelativePath(federation.Folder["deployed"], file), Hash),
        StringComparer.Ordinal);

    private sealed record Trial(
        CliOutcome Outcome, SortedDictionary<string, string> Before, SortedDictionary<string, string> After, string[] Requests)
    {
        public string[] Steps =>
        [
            .. Outcome.Errors.Split('\n').Where(line => line.StartsWith(FailingDisk.Prefix, StringComparison.Ordinal))
                .Select(line => line[FailingDisk.Prefix.Length..].TrimEnd()),
        ];
    }
}

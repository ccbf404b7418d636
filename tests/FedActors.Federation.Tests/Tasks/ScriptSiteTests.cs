using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Training;
using FedActors.Core.Vectors;
using FedActors.Federation.Tasks;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Sites.Terms;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>
/// Tests a script's access to its run and site, its site's weight, and its persistent state. These scripts need no framework.
/// </summary>
public sealed class ScriptSiteTests : IDisposable
{
    private const string Head = """
        import array, json, os, sys, threading
        import fedactors
        model = {"w": array.array("f", [0.0])}
        w, rows = model["w"], ([[0.0]] * 4, [0] * 4)

        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-site-").FullName;
    private readonly ConcurrentQueue<string> _said = new();
    private readonly List<IDisposable> _started = [];

    public void Dispose()
    {
        _started.ForEach(processes => processes.Dispose());
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void Settings_arguments_round_and_site_reach_the_script()
    {
        Run("""
            early = fedactors.settings
            for task in fedactors.tasks(model, data=rows):
                open(f"{task.site}.{task.round}", "w").write(json.dumps([early, task.settings == early, sys.argv[1:], task.rounds]))
            """, """
            model.settings { loss { gamma = 2.0, "a.b" = [1, x] }, path = "/run", note = "${not} \"this\"" }
            model.arguments = ["--epochs", 3, "two words"]
            trainer { settings { path = "/site", loss.alpha = 1 }, arguments = ["--own"] }
            """);

        string told = File.ReadAllText(Path.Combine(_directory, "client-2.2"));
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(told), JsonNode.Parse("""
            [{"loss": {"gamma": 2.0, "a.b": [1, "x"], "alpha": 1}, "path": "/site", "note": "${not} \"this\""}, true,
             ["--epochs", "3", "two words", "--own"], 2]
            """)), told);
        Assert.Contains("\"gamma\": 2.0", told);
    }

    [Fact]
    public void Settings_are_stored_with_the_run_and_belong_to_its_identity_and_description()
    {
        FederationOptions plain = Texts.Options("model.kind = python"), set = Texts.Options("model { kind = python, settings.a.b = 1.0 }");

        Assert.Equal(set.Model.Settings, TabularSettings.Reader.ReadText(EffectiveConfiguration.Json(set), "store").Model.Settings);
        Assert.DoesNotContain("settings", EffectiveConfiguration.CanonicalIdentity(plain));
        Assert.NotEqual(plain.Configuration, set.Configuration);
        Assert.NotEqual(RunDescription.Of(plain).Digest(), RunDescription.Of(set).Digest());
        Assert.NotEqual(plain.TrainerKind, set.TrainerKind);
    }

    [Fact]
    public void An_unknown_training_setting_points_to_model_settings() => Assert.Contains(
        "model.settings.focal-gamma", Assert.Throws<HoconException>(() => Texts.Options("model.kind = python, training.focal-gamma = 2")).Message);

    [Theory]
    [InlineData("settings { lr = 0.1, loss { gamma = 2, on = true }, sizes = [1, 2] }", null)]
    [InlineData("settings { optimizer = adam, data = \"/srv/study/a.csv\" }", null)]
    [InlineData("arguments = [\"--epochs\", 3, 4, \"--epochs=5\", \"--model\", resnet]", null)]
    [InlineData("settings.other = 1", "other=1")]
    [InlineData("settings.other {}", "other={}")]
    [InlineData("settings.lr = \"/etc/passwd\"", "lr=/etc/passwd")]
    [InlineData("settings.sizes = [1, { file = x }]", "sizes.file=x")]
    [InlineData("settings.data = \"/srv/study/../secret\"", "data=/srv/study/../secret")]
    [InlineData("arguments = [\"--output\", x]", "--output")]
    [InlineData("arguments = [\"--epochs\", \"/etc/passwd\"]", "/etc/passwd")]
    [InlineData("arguments = [\"--epochs=x\"]", "--epochs=x")]
    [InlineData("arguments = [resnet, 7]", "7")]
    public void A_policy_allows_only_the_settings_and_arguments_that_it_lists(string run, string? refused)
    {
        var policy = new SitePolicy
        {
            ScriptSettings = ["lr", "loss.*", "sizes", "optimizer=adam", "data=/srv/study/*"], ScriptArguments = ["--epochs", "--model", "resnet"],
        };

        PolicyRefusal? refusal = ScriptInputs.Of(Texts.Options($"model {{ kind = python, {run} }}").Model)!.Judge(policy, "r");

        Assert.Equal(refused, refusal?.Detail.Split(" pass ")[1].Split(" to the script")[0]);
    }

    /// <summary>The sites report 10, 300, 190 and 500 examples, and each returns its site number as its update.</summary>
    [Theory]
    [InlineData("", "task.count(used)", "")]
    [InlineData("data=rows", "task.count(used)", "")]
    [InlineData("data=rows", "task.count(used)", "aggregation.encryption = secagg, training.clip-norm = 4")]
    [InlineData("data=stream", "assert sum(len(b['label']) for b in task.batches()) == 2 * used", "training.epochs = 2")]
    [InlineData("data=rows", "getattr(task, 'count')(used)", "trainer.examples-max = 1000")]
    public void A_site_weighs_what_it_has_used(string data, string counting, string settings)
    {
        float found = Run($$"""
            def stream(centre):
                for _ in range((10, 300, 190, 500)[centre] // 10):
                    yield {"features": {"a": [0.0] * 10}, "label": [0] * 10}
            for task in fedactors.tasks(model, {{data}}):
                used, w[0] = (10, 300, 190, 500)[task.centre], task.centre
                {{counting}}
            """, $"data.centres = 4, run {{ cohort = 4, rounds = 1 }}, {settings}");

        Assert.Equal((300 + (2 * 190) + (3 * 500)) / 1000.0, found, tolerance: 1e-5);
    }

    [Theory]
    [InlineData("", "pass", "", "Call task.count(examples)")]
    [InlineData("", "task.count(2.5)", "", "a whole number")]
    [InlineData("", "task.count(1); task.count(1)", "", "called twice")]
    [InlineData("", "task.count(10 ** 7)", "", "trainer.examples-max")]
    [InlineData("data=rows", "pass", "strategy.name = fednova", "task.count(examples, steps=n)")]
    [InlineData("data=rows", "task.state['f'] = lambda: 0", "", "pickle cannot store")]
    public void A_task_whose_result_would_be_wrong_is_declined_with_the_fix(string data, string body, string settings, string fix)
    {
        FederatedTask task = Start($"for task in fedactors.tasks(model, {data}):\n    {body}", settings, out FederationOptions options);

        Assert.Contains(fix, Assert.IsType<LocalUpdate.None>(Train(new LocalCentre(task.TrainerOf(new ClientId(0))), task, options, 1)).Reason);
    }

    /// <summary>Each site adds the number of tasks that it has run. Starting a thread before the loop prevents forking.</summary>
    [Theory]
    [InlineData(3, 1, "")]
    [InlineData(3, 4, "")]
    [InlineData(20, 3, "")]
    [InlineData(3, 2, "threading.Thread(target=threading.Event().wait, daemon=True).start()")]
    [InlineData(3, 2, "assert fedactors.site == f'client-{fedactors.centre}'; own = [fedactors.centre]")]
    public void Variables_of_the_script_belong_to_one_site(int sites, int threads, string before)
    {
        float found = Run($"""
            own = []
            {before}
            done = 0
            for task in fedactors.tasks(model, data=rows):
                own.append(task.centre)
                done += 1
                w[0] += done * len(set(own))
            """, $"data.centres = {sites}, run {{ cohort = {sites}, rounds = 3 }}, threads = {threads}");

        Assert.Equal(1 + 2 + 3, found, tolerance: 1e-5);
    }

    /// <summary>The script counts the live processes, and adds the site's task count from its state.</summary>
    [Fact]
    public void Many_sites_with_only_task_state_need_no_process_each()
    {
        float found = Run("""
            def is_alive(name):
                try:
                    os.kill(int(name), 0)
                    return True
                except OSError:
                    return False
            os.makedirs("ids", exist_ok=True)
            for task in fedactors.tasks(model, data=rows):
                open(f"ids/{os.getpid()}", "w").close()
                assert sum(map(is_alive, os.listdir("ids"))) <= 6
                task.state["done"] = task.state.get("done", 0) + 1
                w[0] += task.state["done"]
            """, "data.centres = 30, run { cohort = 30, uploads-min = 30, attempts-max = 1 }, threads = 2");

        Assert.Equal(1 + 2, found, tolerance: 1e-5);
    }

    [Fact]
    public void State_outlives_the_process_and_has_nothing_of_rounds_that_were_not_counted()
    {
        FederatedTask task = Start("""
            for task in fedactors.tasks(model, data=rows):
                if task.round == 9:
                    os._exit(1)
                task.state.setdefault("rounds", []).append(task.round)
                w[0] = int("".join(map(str, task.state["rounds"])))
            """, "", out FederationOptions options);
        var centre = new LocalCentre(task.TrainerOf(new ClientId(0)));
        float Seen(int round) => Assert.IsType<LocalUpdate.Ready>(Train(centre, task, options, round)).Values[0];

        Assert.Equal((1, 1), (Seen(1), Seen(1)));
        centre.Memory.Settle(new RoundNumber(1));
        Assert.IsType<LocalUpdate.None>(Train(centre, task, options, 9));
        Assert.Equal((12, 13), (Seen(2), Seen(3)));
    }

    [Theory]
    [InlineData("training.learning-rate = 0.1", "pass", "task.learning_rate")]
    [InlineData("training.epochs = 3", "pass", "task.epochs")]
    [InlineData("training.epochs = 2", "[list(task.batches()) for _ in range(task.epochs)]", "4 passes")]
    [InlineData("model.settings.gamma = 2", "pass", "model.settings has no effect")]
    [InlineData("model.arguments = [a]", "pass", "model.arguments has no effect")]
    [InlineData("training { epochs = 3, learning-rate = 0.5, batch-size = 2 }", "task.learning_rate, list(task.batches())", null)]
    [InlineData("", "pass", null)]
    public void A_setting_that_the_script_ignores_is_named(string settings, string body, string? warning)
    {
        FederatedTask task = Start($"for task in fedactors.tasks(model, data=rows):\n    {body}\n    print('done' * (task.round - 1))", settings, out FederationOptions options);
        var centre = new LocalCentre(task.TrainerOf(new ClientId(0)));

        Train(centre, task, options, 1);
        Train(centre, task, options, 2);

        Assert.True(SpinWait.SpinUntil(() => _said.Contains("done"), TimeSpan.FromMinutes(1)));
        string[] warnings = [.. _said.Where(line => line.StartsWith("fedactors:", StringComparison.Ordinal))];
        Assert.Equal(warning is null ? 0 : 1, warnings.Length);
        Assert.All(warnings, line => Assert.Contains(warning!, line));
    }

    [Fact]
    public void Printing_before_the_import_is_harmless() =>
        Assert.Equal(2, Run("for task in fedactors.tasks(model, data=rows):\n    w[0] += 1", "", first: "print('Loading')\n"));

    private static LocalUpdate Train(LocalCentre centre, FederatedTask task, FederationOptions options, int round) => LocalRound.Run(
        centre, new TrainingTask(1, new RoundNumber(round), new ClientId(0), options.Run.Local), task.InitialModel, TestContext.Current.CancellationToken);

    /// <summary>Returns the script's weight. Plain averaging makes it the sum of the rounds' changes.</summary>
    private float Run(string script, string settings, string first = "")
    {
        FederatedTask task = Start(script, $"training.automatic = false\n{settings}", out FederationOptions options, first);
        Outcome outcome = Outcome.Of(options, task: task);
        Assert.True(outcome.End.CommittedRounds == options.Run.RoundsMax, $"{outcome.End} {string.Join('\n', _said)}");
        ModelVector model = outcome.Models.Find(outcome.End.Model)!;
        return model.Values[0];
    }

    private FederatedTask Start(string script, string settings, out FederationOptions options, string first = "")
    {
        string path = Path.Combine(_directory, "train.py");
        File.WriteAllText(path, first + Head + script);
        options = Texts.Options($$"""
            data { source = none, centres = 3 }, run { cohort = 3, rounds = 2, attempts-max = 1 }
            model { kind = python, script = "{{path}}" }, trainer.python = "{{Python.With("json")}}"
            {{settings}}
            """);
        FederatedTask task = FederatedTask.Create(options);
        _started.Add(task.Processes!);
        task.Processes!.Output.Heard = _said.Enqueue;
        return task;
    }
}

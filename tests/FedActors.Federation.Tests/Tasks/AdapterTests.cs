using System.Collections.Concurrent;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Core;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Federation.Code;
using FedActors.Federation.Tasks;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using Shared;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Tests scripts written for Flower and NVFlare in a single process.</summary>
public sealed class AdapterTests : IDisposable
{
    private const int Sites = 3, Rounds = 3;

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-adapter-").FullName;
    private readonly ConcurrentQueue<string> _said = new();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("flower")]
    [InlineData("numpy-client")]
    [InlineData("nvflare")]
    public void A_client_gives_the_model_and_the_metrics_of_FedAvg_by_hand(string client)
    {
        Outcome outcome = Run(AdaptedApps.Named(client));

        ModelVector model = outcome.Models.Find(outcome.End.Model)!;
        Assert.Equal(AdaptedApps.Arrays, model.Shape.Tensors.Count);
        Assert.All(model.Shape.Tensors, tensor => Assert.All(
            model[tensor].ToArray(), value => Assert.Equal(AdaptedApps.Expected(tensor.Name, Sites, Rounds), value, 1e-5)));
        IReadOnlyDictionary<string, double> metrics = outcome.Log.Rows[^1].NamedMetrics!;
        double last = AdaptedApps.Expected("11", Sites, Rounds);
        Assert.Equal(AdaptedApps.Mean(Sites, site => Math.Pow(last - site, 2)), metrics["distance"], 1e-4);
        Assert.Equal(AdaptedApps.Mean(Sites, site => site), metrics["train_site"], 1e-9);
        string[] replaced = client switch
        {
            "flower" => ["code after training"],
            "numpy-client" => ["FedMedian", "1 rounds", "\"text\""],
            _ => [],
        };
        Assert.All(replaced, part => Assert.Single(_said, line => line.Contains("not carried over") && line.Contains(part)));
        Assert.Equal(replaced.Length, _said.Count(line => line.Contains("not carried over")));
    }

    [Theory]
    [InlineData("flower", "    first = [")]
    [InlineData("numpy-client", "    scale = context")]
    public void A_packed_app_gives_the_same_model_where_its_server_could_not_run(string client, string inServer)
    {
        File.WriteAllText(Path.Combine(_directory, "server-only.txt"), "");
        string app = AdaptedApps.Named(client).Replace(inServer, $"    open('server-only.txt')\n{inServer}");
        FederationOptions options = OptionsOf(app);
        using var code = new PreparedCode(CodePacker.Pack(options.Model));

        Outcome outcome = Run(Sent(code, options));

        ModelVector model = outcome.Models.Find(outcome.End.Model)!;
        Assert.Equal("server-only.txt", Assert.Single(CodePacker.LeftOut(options.Model, code.Archive!)));
        Assert.All(model.Shape.Tensors, tensor => Assert.All(
            model[tensor].ToArray(), value => Assert.Equal(AdaptedApps.Expected(tensor.Name, Sites, Rounds), value, 1e-5)));
        Assert.Contains("distance", outcome.Log.Rows[^1].NamedMetrics!.Keys);
    }

    [Fact]
    public void A_server_that_is_recorded_for_the_sites_does_not_see_the_settings_of_this_machine()
    {
        string app = AdaptedApps.Flower.Replace("    first = [", "    assert context.run_config['path'] == 'run'\n    first = [");
        FederationOptions options = OptionsOf(app, "model.settings.path = run, trainer.settings.path = private");
        using var code = new PreparedCode(CodePacker.Pack(options.Model));

        Assert.NotEqual(0, code.Run(options, shape: null, _ => { }));
    }

    [Fact]
    public void A_site_enforces_the_filter_of_a_job_that_was_not_sent_although_the_researcher_waives_it()
    {
        File.WriteAllText(Path.Combine(_directory, "job.py"),
            "from nvflare.app_common.filters import SVTPrivacy\njob.to(SVTPrivacy(), 'site-1')");
        FederationOptions options = OptionsOf(AdaptedApps.Nvflare, "trainer.waived-protections = [filters]");
        using var code = new PreparedCode(CodePacker.Pack(options.Model));

        FederationOptions site = Sent(code, options) with { Trainer = options.Trainer with { WaivedProtections = [] } };

        Assert.Null(code.Archive!.Find("job.py"));
        Assert.Contains("SVTPrivacy in job.py", Assert.ThrowsAny<MalformedInputException>(() => Run(site)).Message);
    }

    [Fact]
    public void A_Flower_strategy_configures_each_round_although_a_site_misses_some()
    {
        string app = AdaptedApps.Flower.Replace("FedAvg().start", "Halving().start").Replace("share = ", """
            config = message.content["config"]
                assert config["scale"] == 0.5 ** config["server-round"] and context.node_config["path"] == f"data/{site}"
                share =
            """ + " ") + """

            class Halving(FedAvg):
                def configure_train(self, server_round, arrays, config, grid):
                    config["scale"] /= 2
                    return super().configure_train(server_round, arrays, config, grid)
            """;

        Outcome outcome = Run(app, "run { cohort = 1, rounds = 6, attempts-max = 1 }, trainer.settings.path = \"data/{SITE_INDEX}\"");

        Assert.Equal(6, outcome.End.CommittedRounds);
        Assert.DoesNotContain(_said, line => line.Contains("AssertionError"));
    }

    [Fact]
    public void A_PyTorch_script_without_a_loop_keeps_its_types_and_its_buffers_are_only_averaged()
    {
        const string Script = """
            import torch
            import nvflare.client as flare

            def net():
                return torch.nn.Sequential(torch.nn.Linear(1, 1).bfloat16(), torch.nn.BatchNorm1d(1))

            if __name__ == "__main__":
                flare.init()
                params = flare.receive().params
                assert {name: each.dtype for name, each in params.items()} == {n: e.dtype for n, e in net().state_dict().items()}
                params["1.running_var"] /= 4
                params["1.bias"] += 1
                params["1.num_batches_tracked"] += 1
                flare.send(flare.FLModel(params=params))
            """;

        Outcome outcome = Run(Script, """
            model { class = app.net, arguments = [] }, data.centres = 1
            strategy { name = fedavgm, fedavgm.beta = 0.5 }
            """, "torch");

        ModelVector model = outcome.Models.Find(outcome.End.Model)!;
        Assert.Equal(1.0 / 64, model[model.Shape.Find("1.running_var")!][0], 1e-6);
        Assert.Equal(1 + 1.5 + 1.75, model[model.Shape.Find("1.bias")!][0], 1e-6);
    }

    [Theory]
    [InlineData("flare.send(flare.FLModel(params={'0': [1.0, 2.0]}))", "sent 0 with the shape [2]; the initial model has [1]")]
    [InlineData("flare.send(flare.FLModel(params={'w': [1.0]}))", "sent tensors that the initial model does not have")]
    [InlineData(
        "flare.send(flare.FLModel(params=got.params, meta={'NUM_STEPS_CURRENT_ROUND': 0.5}))", "Set trainer.weight-scale")]
    [InlineData("pass", "app.py ended without answering its task")]
    [InlineData("import absent_module", "needs the module absent_module (app.py, line 3)")]
    public void A_task_whose_result_cannot_be_averaged_is_declined_with_the_reason(string answer, string reason)
    {
        string script = $"import nvflare.client as flare\ngot = flare.receive()\nif got: {answer}";

        Outcome outcome = Run(script, "data.centres = 1, run.attempts-max = 1");

        Assert.Equal(0, outcome.End.CommittedRounds);
        Assert.Contains(_said, line => line.Contains(reason));
    }

    [Theory]
    [InlineData("nvflare", "import absent_module\n", "", "needs the module absent_module (app.py, line 1)")]
    [InlineData("nvflare", "", "model.class = null", "no initial model is set")]
    [InlineData("nvflare", "", "model.class = model.first", "Pass its arguments in parentheses")]
    [InlineData("flower", "import absent_module\n", "", "needs the module absent_module (app.py, line 1)")]
    public void A_client_that_cannot_start_gets_one_message(string client, string before, string settings, string reason) =>
        Assert.Contains(reason, Assert.Throws<MalformedInputException>(() => Run(before + AdaptedApps.Named(client), settings)).Message);

    [Fact]
    public void A_script_that_imports_Opacus_does_not_draw_its_noise_from_the_seed_of_the_run()
    {
        const string Script = """
            import array, random, fedactors, opacus
            model = {"w": array.array("f", [0.0])}
            for task in fedactors.tasks(model):
                model["w"][0] += random.random()
                task.count(1)
            """;
        File.WriteAllText(Path.Combine(_directory, "opacus.py"), "");
        const string Plain = "model { kind = python, class = null }, data { source = none, centres = 1 }";

        Assert.NotEqual(Run(Script, Plain).End.Model, Run(Script, Plain).End.Model);
    }

    [Theory]
    [InlineData("model { kind = python, class = null }, data.source = none", """
        import fedactors, numpy
        model, split = {"w": numpy.zeros(3, "float32")}, numpy.random.rand()
        for task in fedactors.tasks(model, lambda site: [numpy.random.rand()]):
            model["w"][:] = split, next(task.batches()), numpy.random.rand()
            task.count(9)
        """)]
    [InlineData("model.class = three.first", """
        import numpy, nvflare.client as flare
        split = numpy.random.rand(2)
        while flare.is_running():
            noise = numpy.random.rand()
            flare.send(flare.FLModel(params={"numpy_key": 0 * flare.receive().params["numpy_key"] + [*split, noise]}))
        """)]
    public void A_node_repeats_the_set_up_of_a_script_but_not_its_noise(string settings, string script)
    {
        File.WriteAllText(Path.Combine(_directory, "three.py"), "def first(): return [0.0] * 3");
        FederationOptions options = OptionsOf(script, $"{settings}, data.centres = 1");
        float[] Train()
        {
            FederatedTask task = FederatedTask.Create(options with { Site = new(0, "north", IsTrial: false) });
            using (task.Processes)
            {
                var update = new float[3];
                task.TrainerOf(new(0)).Train(
                    new(1, new(1), new(0), new()), [0, 0, 0], update, TestContext.Current.CancellationToken);
                return update;
            }
        }

        (float[] first, float[] second) = (Train(), Train());

        Assert.DoesNotContain(0, first);
        Assert.Equal([true, true, false], first.Zip(second, (a, b) => a == b));
    }

    [Theory]
    [InlineData("strategy.name = scaffold", "strategy.name")]
    [InlineData("data.source = blobs", "data.source")]
    [InlineData("training.parameters = [head]", "training.parameters")]
    public void A_setting_that_needs_the_loop_or_the_data_of_the_client_is_refused(string setting, string path) =>
        Assert.Equal(path, Assert.Throws<HoconException>(() => Texts.Options($"model.kind = flower, {setting}")).Path);

    [Theory]
    [InlineData("model.kind = flower", 3600, 86_400)]
    [InlineData("model.kind = nvflare", 3600, 86_400)]
    [InlineData("model.kind = nvflare, run.deadline = 60 s, trainer.silence-max = 10 min", 60, 600)]
    [InlineData("model.kind = python", 60, 600)]
    public void A_client_gets_an_hour_for_a_task_unless_the_user_sets_a_limit(string settings, double deadline, double silence)
    {
        FederationOptions options = Texts.Options(settings), stored = Texts.Options(EffectiveConfiguration.Json(options));

        Assert.Equal((deadline, silence), (options.Run.Deadline.TotalSeconds, options.Trainer.SilenceMax.TotalSeconds));
        Assert.Equal(options.Configuration, stored.Configuration);
    }

    [Fact]
    public void A_waiver_of_an_unknown_protection_is_refused() => Assert.Contains(
        "noise, clipping, secure-aggregation, filters",
        Assert.Throws<HoconException>(() => Texts.Options("model.kind = flower, trainer.waived-protections = [all]")).Message);

    private FederationOptions Sent(PreparedCode code, FederationOptions options)
    {
        string folder = Path.Combine(_directory, "site");
        code.Run(options, shape: null, _ => { });
        code.Archive!.ExtractTo(folder);
        StartingModel first = new StartingModel(code.InitialModel).Identified(out _);
        return options with { Model = code.Archive.Over(options.Model, folder) with { From = first } };
    }

    private Outcome Run(string client, string settings = "", string? module = null) => Run(OptionsOf(client, settings, module));

    private FederationOptions OptionsOf(string client, string settings = "", string? module = null)
    {
        (string run, string site) = AdaptedApps.Write(_directory, client);
        return Texts.Options($"""
            {run}, {site}, trainer.python = "{Python.With(module ?? AdaptedApps.ModuleOf(client))}"
            data.centres = {Sites}, run.rounds = {Rounds}
            {settings}
            """);
    }

    private Outcome Run(FederationOptions options)
    {
        FederatedTask task = FederatedTask.Create(options);
        using (task.Processes)
        {
            (task.Processes!.Output.Heard, task.Processes.Troubled) = (_said.Enqueue, _said.Enqueue);
            return Outcome.Of(options, task: task);
        }
    }
}

using System.Text.Json;
using FedActors.Configuration.Options;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Federation.Tasks;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>
/// Each strategy against its paper's algorithm in plain PyTorch: a network with BatchNorm, three unequal sites, and steps that
/// accumulate two batches of ten.
/// </summary>
public sealed class StrategyByHandTests(StrategyByHandTests.Trainers trainers) : IClassFixture<StrategyByHandTests.Trainers>
{
    private const string Adaptive = "server-learning-rate = 0.01";

    private const string Common = """
        import torch
        from torch import nn
        from torch.nn.functional import cross_entropy

        SIZES = [40, 80, 120]
        torch.manual_seed(0)
        model = nn.Sequential(nn.Linear(4, 6), nn.BatchNorm1d(6), nn.Tanh(), nn.Linear(6, 2))

        def rows(site):
            x = torch.randn(SIZES[site], 4, generator=torch.Generator().manual_seed(site)) + 0.5 * (site - 1)
            return x, (x[:, 0] - x[:, 1] + 0.5 * x[:, 2] > 0).long()

        """;

    private const string Script = """
        import fedactors
        from torch.utils.data import DataLoader, TensorDataset

        def loader(site):
            size = 20 if open("way").read() == "parts" else 10
            return DataLoader(TensorDataset(*rows(site)), batch_size=size, sampler=list(range(SIZES[site])))

        for task in fedactors.tasks(model, data=loader):
            way = open("way").read()
            optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
            if way == "parts":
                for x, y in task.batches():
                    optimizer.zero_grad()
                    for part in zip(x.chunk(2), y.chunk(2)):
                        task.backward(cross_entropy(model(part[0]), part[1]) / 2)
                    optimizer.step()
                continue
            scaler = torch.amp.GradScaler("cpu") if hasattr(torch.amp, "GradScaler") else torch.cuda.amp.GradScaler(enabled=False)
            for number, (x, y) in enumerate(task.batches() if way == "scaled" else loader(task.centre)):
                loss = cross_entropy(model(x), y) / 2
                task.backward(scaler.scale(loss)) if way == "scaled" else loss.backward()
                if number % 2 and way == "scaled":
                    scaler.step(optimizer)
                    scaler.update()
                    optimizer.zero_grad()
                elif number % 2:
                    optimizer.step()
                    optimizer.zero_grad(set_to_none=False)
        """;

    private const string ByHand = """
        import json
        RATE, NAMES = 0.1, [name for name, _ in model.named_parameters()]
        FIRST = {k: v.clone().double() for k, v in model.state_dict().items() if v.is_floating_point()}

        def gradient(w, x, y):
            "The gradient of one step. The running statistics in w follow."
            model.load_state_dict(w, strict=False)
            model.train().zero_grad()
            (sum(cross_entropy(model(a), b) for a, b in zip(x.split(10), y.split(10))) / (len(y) // 10)).backward()
            w.update({k: v.clone().double() for k, v in model.state_dict().items() if "running" in k})
            return {k: p.grad.double() for k, p in model.named_parameters()}

        def local(name, start, site, extra):
            w, (x, y) = dict(start), rows(site)
            if name == "fedsgd":
                g = gradient(w, x, y)
                return {**w, **{k: w[k] - RATE * g[k] for k in g}}
            for a, b in zip(x.split(20), y.split(20)):
                a, b = (x[:20], y[:20]) if name == "perfedavg" else (a, b)
                g = gradient(w, a, b)
                if name == "perfedavg":
                    adapted = {**w, **{k: w[k] - 0.01 * g[k] for k in g}}
                    g = gradient(adapted, a, b)
                    w.update({k: v for k, v in adapted.items() if k not in g})
                w.update({k: w[k] - RATE * (g[k] + extra(k, w[k])) for k in g})
            return w

        def run(name):
            w, zeros = dict(FIRST), {k: 0 for k in NAMES}
            m, v, c, controls, kept = dict(zeros), {k: 1e-4 for k in NAMES}, dict(zeros), [dict(zeros) for _ in SIZES], [{} for _ in SIZES]
            own = [k for k in w if k.startswith({"fedbn": "1.", "fedper": "3."}.get(name, "none"))]
            shares = [1 / 3] * 3 if name in ("scaffold", "reptile", "qfedavg") else [n / sum(SIZES) for n in SIZES]
            steps, mean = [n // 20 for n in SIZES], lambda values: sum(p * value for p, value in zip(shares, values))
            for _ in range(3):
                ends = [local(name, {**w, **kept[i]}, i, lambda k, value:
                              0.5 * (value - w[k]) if name == "fedprox" else c[k] - controls[i][k]) for i in range(3)]
                kept = [{k: end[k] for k in own} for end in ends]
                model.load_state_dict(w, strict=False)
                losses = [cross_entropy(model.eval()(rows(i)[0]), rows(i)[1]).item() for i in range(3)]
                norms = [sum(((end[k] - w[k]) ** 2).sum() for k in NAMES) for end in ends]
                for k in set(w) - set(own):
                    changes = [end[k] - w[k] for end in ends]
                    step = d = mean(changes)
                    if k not in NAMES:
                        pass
                    elif name == "scaffold":
                        for i in range(3):
                            controls[i][k] = controls[i][k] - c[k] - changes[i] / (steps[i] * RATE)
                        c[k] = mean([control[k] for control in controls])
                    elif name == "fednova":
                        step = mean(steps) * mean([change / n for change, n in zip(changes, steps)])
                    elif name == "qfedavg":
                        step = sum(f * change for f, change in zip(losses, changes)) / (sum(norms) / RATE + sum(losses))
                    elif name == "reptile":
                        step = d / 2
                    elif name == "fedavgm":
                        step = m[k] = 0.9 * m[k] + d
                    elif name in ("fedadagrad", "fedadam", "fedyogi"):
                        m[k] = d if name == "fedadagrad" else 0.9 * m[k] + 0.1 * d
                        v[k] = v[k] + {"fedadagrad": d * d, "fedadam": 0.01 * (d * d - v[k]),
                                       "fedyogi": 0.01 * d * d * torch.sign(d * d - v[k])}[name]
                        step = 0.01 * m[k] / (v[k].sqrt() + 0.01)
                    w[k] = w[k] + step
            return {k: value.flatten().tolist() for k, value in w.items()}

        print(json.dumps({name: run(name) for name in open("names").read().split()}))
        """;

    private static readonly Dictionary<string, string> Settings = new()
    {
        ["fedavg"] = "", ["fedprox"] = "fedprox.mu = 0.5", ["scaffold"] = "", ["fednova"] = "", ["fedavgm"] = "", ["qfedavg"] = "",
        ["fedadagrad"] = $"{Adaptive}, fedadagrad.tau = 0.01", ["fedadam"] = $"{Adaptive}, fedadam.tau = 0.01",
        ["fedyogi"] = $"{Adaptive}, fedyogi.tau = 0.01", ["reptile"] = "", ["perfedavg"] = "", ["ditto"] = "", ["fedbn"] = "",
        ["fedper"] = "fedper.parameters = [\"3.*\"]", ["fedsgd"] = "",
    };

    public static MatrixTheoryData<string, string> Cases => new(Settings.Keys, ["parts", "scaled", "own"]);

    [Fact]
    public void No_strategy_is_left_out() => Assert.Empty(StrategyCatalogue.BuiltIn.Names.Except(Settings.Keys));

    /// <param name="way">
    /// "parts": each batch in two halves. "scaled": two batches with a GradScaler. "own": the script's own loop and backward
    /// call.
    /// </param>
    [Theory]
    [MemberData(nameof(Cases))]
    public void A_strategy_gives_the_model_of_its_paper_or_is_refused(string strategy, string way)
    {
        Outcome outcome = trainers.Run($"strategy {{ name = {strategy}\n{Settings[strategy]} }}", way);

        if (strategy is "fedsgd" or "perfedavg" && way != "parts")
        {
            Assert.Equal(0, outcome.End.CommittedRounds);
            Assert.Contains(way == "own" ? "Loop over task.batches()" : "Step after each batch", outcome.End.ToString());
            return;
        }

        Assert.True(outcome.End.CommittedRounds == 3, outcome.End.ToString());
        ModelVector found = outcome.Models.Find(outcome.End.Model)!;
        Assert.All(trainers.Expected[strategy], tensor => Assert.All(
            tensor.Value.Zip(found[found.Shape.Find(tensor.Key)!].ToArray()), pair => Assert.Equal(pair.First, pair.Second, tolerance: 1e-6)));
    }

    /// <summary>One script serves all runs, because PyTorch takes seconds to load.</summary>
    public sealed class Trainers : IDisposable
    {
        private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-by-hand-").FullName;
        private FederatedTask? _task;

        public Dictionary<string, Dictionary<string, double[]>> Expected => field ??= JsonSerializer.Deserialize<Dictionary<string, Dictionary<string, double[]>>>(
            OwnAssembly.Said(Python.With("torch"), Write("by_hand.py", Common + ByHand.Replace(
                "open(\"names\").read()", $"'{string.Join(' ', Settings.Keys)}'", StringComparison.Ordinal))))!;

        public void Dispose()
        {
            _task?.Processes!.Dispose();
            Directory.Delete(_directory, recursive: true);
        }

        internal Outcome Run(string settings, string way)
        {
            Write("way", way);
            FederationOptions options = Texts.Options($$"""
                data { source = none, centres = 3 }, run { cohort = 3, rounds = 3, attempts-max = 1, deadline = 600 s }, threads = 1
                model { kind = python, script = "{{Write("train.py", Common + Script)}}" }, trainer.python = "{{Python.With("torch")}}"
                training { automatic = false, batch-size = 20 }
                {{settings}}
                """);
            _task ??= FederatedTask.Create(options);
            return Outcome.Of(options, task: _task.WithStrategyOf(options));
        }

        private string Write(string name, string text)
        {
            File.WriteAllText(Path.Combine(_directory, name), text);
            return Path.Combine(_directory, name);
        }
    }
}

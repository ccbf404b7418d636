using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Federation.Tasks;
using FedActors.Federation.Tests.Tasks;
using FedActors.Learning.Processes;
using FedActors.Learning.Sandbox;

namespace FedActors.Federation.Tests.Sandbox;

/// <summary>
/// A site to which a run has brought a script. Its kit and state lie below a listed folder, and the script lies in the state.
/// </summary>
internal sealed class ConfinedSite : IDisposable
{
    public const int Newest = int.MaxValue;

    private const string Loop = """
        import array, os, signal, subprocess, sys, threading, time
        import fedactors
        from fedactors._session import pipe
        for task in fedactors.tasks({"w": array.array("f", [0.0])}):
            list(task.batches())
            if task.round == 1:
                FIRST
        """;

    // The product's own probe must not decide whether its tests run.
    private static readonly Lazy<bool> KernelConfines = new(() => OperatingSystem.IsLinux() && "True" == OwnAssembly.Said(
        Python.With("ctypes"), Path.GetFullPath($"{AppContext.BaseDirectory}/../../../../python/tests/kernel_confines.py")).Trim());

    private readonly string _root;
    private readonly List<TrainerProcesses> _started = [];

    public ConfinedSite()
    {
        Assert.SkipUnless(KernelConfines.Value, "This kernel lacks Landlock, or forbids seccomp's listeners or inspection.");
        Assert.Null(new SandboxOptions().Flaw());
        _root = Directory.CreateTempSubdirectory("site-").FullName;
        string[] files =
        [
            "listed/data.txt", "listed/kit/site.key", "listed/state/approvals", "listed/state/code/one/own.txt",
            "listed/state/code/two/train.py", "listed/state/code/one/second.csv", "unlisted.txt", "listed/node.conf",
            "listed/third.csv", "listed/connection",
        ];
        foreach (string file in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(this[file])!);
            File.WriteAllText(this[file], "text");
        }

        File.CreateSymbolicLink(this["listed/link"], this["listed/kit"]);
    }

    public string Settings { get; set; } = "trainer.sandbox.files = [\".\"]";

    public int Landlock { get; set; } = Newest;

    public bool IsCarried { get; set; } = true;

    public string Module { get; init; } = "ctypes";

    /// <summary>The node's environment, as far as a site can pass it on.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    public CancellationToken Ended { get; init; }

    public Func<StartingModel>? FetchFirstModel { get; set; }

    public string this[string name] => Path.Combine(_root, name);

    /// <summary>Returns a script that runs the given lines in round 1 only.</summary>
    public static string InFirstRound(string lines) => Loop.Replace("FIRST", lines.Replace("\n", "\n        "));

    public static (TrainingOutcome Outcome, float[] Update) Train(FederatedTask task, int round = 1, LocalTraining? local = null)
    {
        var update = new float[task.Shape.Dimension];
        var asked = new TrainingTask(1, new RoundNumber(round), new ClientId(0), local ?? new LocalTraining());
        return (task.TrainerOf(asked.Client).Train(asked, task.InitialModel.Values, update, CancellationToken.None), update);
    }

    public FederatedTask Start(string script)
    {
        File.WriteAllText(this["listed/state/code/one/train.py"], script);
        File.WriteAllText(this["listed/node.conf"], $$"""
            node { seeds = ["https://localhost:1"], kit = kit, state = state }
            node.data-sets.second { source = csv, csv { file = "state/code/one/second.csv", label = y } }
            node.data-sets.third { source = csv, csv { file = third.csv, label = y } }
            node.data-sets.fourth { source = sql, sql { driver = sqlite, connection-file = connection, query = "SELECT 1" } }
            data { source = blobs, centres = 1, blobs { features = 4, classes = 2, examples = 40, test-examples = 10 } }
            model { kind = python, script = "state/code/one/train.py" }
            trainer.python = "{{Python.With(Module)}}"
            {{Settings}}
            """);
        FederationOptions options = TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(this["listed/node.conf"], [])).Federation;
        FederatedTask task = FederatedTask.Create(options with
        {
            Site = new LocalSite(0, "site-1", IsTrial: false),
            Trainer = options.Trainer with
            {
                CarriedFolder = IsCarried ? this["listed/state/code/one"] : null, RunEnded = Ended,
                FetchFirstModel = FetchFirstModel,
                Sandbox = options.Trainer.Sandbox with { LandlockVersion = Landlock, ReadVariable = Variables.GetValueOrDefault },
            },
        });
        _started.Add(task.Processes!);
        return task;
    }

    public TrainerException FailureOf(string script) => Assert.IsType<TrainerException>(
        Assert.Throws<MalformedInputException>(() => Start(script)).Data[typeof(TrainerProcesses)]);

    public void Dispose()
    {
        _started.ForEach(processes => processes.Dispose());
        Directory.Delete(_root, recursive: true);
    }
}

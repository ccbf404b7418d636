using System.Collections.Concurrent;

namespace FedActors.Federation.InProcess;

/// <summary>Lets a Flower app's server lead a run in this process.</summary>
internal sealed class InProcessLead(FederationOptions options, FederatedTask task, ILocalJournal journal, IModelStore models)
    : ILedRun, IDisposable
{
    private readonly DirectoryInfo _scratch = Directory.CreateTempSubdirectory("fedactors-server-");
    private readonly BlockingCollection<InstructionRequest> _requests = [];
    private readonly CancellationTokenSource _ending = new();
    private IInbox<RunInput>? _aggregator;
    private ServerApp? _app;
    private Task _leading = Task.CompletedTask;

    public void Start(IInbox<RunInput> aggregator)
    {
        _aggregator = aggregator;
        _leading = Task.Factory.StartNew(Lead, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public void Observe(RunEvent happened)
    {
        if (happened is RunEvent.InstructionAwaited awaited)
        {
            _requests.Add(awaited.Request);
        }
    }

    public InstructionRequest? AwaitRequest(int after, RoundInstruction? instruction)
    {
        if (instruction is not null)
        {
            _aggregator!.Tell(new RunInput.Instruct(instruction));
        }

        return _requests.GetConsumingEnumerable(_ending.Token).First(request => request.Round > after);
    }

    public LedRound? FindRound(int round)
    {
        if (journal.Read(options.Run.RunId, round, countMax: 1) is not [var record])
        {
            return null;
        }

        // The sites have scored the round's own model. Its loss and accuracy have their own places in the record.
        KeyValuePair<string, double>[] metrics =
        [
            .. record.Metrics.Named.ByLabel()?.ToArray() ?? [],
            new(NamedMetric.LabelOf("loss"), record.Metrics.EvaluatedLoss ?? double.NaN),
            new(NamedMetric.LabelOf("accuracy"), record.Metrics.EvaluatedAccuracy ?? double.NaN),
        ];
        return new LedRound(FindModel(round), record.Accepted.Count, metrics, ScoresOwnModel: true);
    }

    public string? FindModel(int round)
    {
        ModelVector? model = round == 0 ? task.InitialModel : models.Find(journal.Read(options.Run.RunId, round, 1)[0].NextModel);
        if (model is null)
        {
            return null;
        }

        string file = Path.Combine(_scratch.FullName, "model.safetensors");
        (task.Rest?.Join(TensorFile.Of(model), task.Card.ToNotes()) ?? TensorFile.Of(model)).Save(file);
        return file;
    }

    public void Dispose()
    {
        _ending.Cancel();
        _leading.GetAwaiter().GetResult();
        _app?.Dispose();
        _scratch.Delete(recursive: true);
        _requests.Dispose();
        _ending.Dispose();
    }

    private void Lead()
    {
        FederationOptions led = options with { Run = options.Run with { IsLedByApp = true } };
        try
        {
            AppLeader.Lead(() => (_app = ServerApp.Start(led, Relay, _ending.Token))!, this);
        }
        catch (OperationCanceledException)
        {
            // The run has ended.
        }
        catch (Exception error)
        {
            // The run would otherwise wait for ever.
            _aggregator!.Tell(new RunInput.Instruct(RoundInstruction.End(int.MaxValue, error.Message)));
        }
    }

    private void Relay(string line) => task.Processes!.Output.Heard?.Invoke(line);
}

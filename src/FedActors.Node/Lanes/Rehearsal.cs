using FedActors.Computations.InProcess;
using FedActors.Hocon;

namespace FedActors.Node.Lanes;

/// <summary>
/// Does what a run asks of a node once before the run, while the node waits for other sites: dials, and trains or analyses.
/// The code is compiled then when all sites are there; on a machine that they share they would otherwise all compile at that
/// moment. It changes nothing, and a failure costs only time.
/// </summary>
/// <param name="isMasked">Whether the run masks updates.</param>
internal sealed class Rehearsal(NodeContext node, SiteRun part, bool isMasked)
{
    // A run of this name is never led, so that no seed takes the node in for it.
    private const string Name = "rehearsal";

    private const string Play = $$"""
        name = {{Name}}, run { rounds = 2, cohort = 5 }, model.kind = softmax, threads = 1
        data { source = blobs, centres = 5, blobs { features = 2, classes = 2, examples = 40, test-examples = 10 } }
        """;

    private const string Masked =
        "aggregation { encryption = secagg-plus, dropout-rate = 0.2, corruption-rate = 0 }, training.clip-norm = 1";

    // A long table takes longer to read than code takes to compile.
    private const int RowsMax = 10_000, QueriesMax = 4;

    // Where the last site comes within this time there is nothing to be gained.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(300), DialMax = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _ending = new();
    private Task _dialling = Task.CompletedTask;

    public void Begin() => _dialling = Task.Run(async () =>
    {
        await Task.Delay(Patience, _ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Try(Dial);
        _ = Task.Run(() => Try(Work), CancellationToken.None);
    });

    /// <summary>
    /// The run begins: returns when the seed has no connection of the rehearsal any more, which would take the place of the
    /// node's own.
    /// </summary>
    public void End()
    {
        _ending.Cancel();
        _dialling.GetAwaiter().GetResult();
    }

    private void Try(Action step)
    {
        if (_ending.IsCancellationRequested)
        {
            return;
        }

        try
        {
            step();
        }
        catch (Exception error)
        {
            node.Log.Event(LogLevel.Debug, "not-rehearsed", $"the first round may take a moment longer: {error.Message}",
                ("reason", error.Message));
        }
    }

    /// <summary>The seed sends the node away, because sites have to agree first.</summary>
    private void Dial()
    {
        using var silent = new HostLog(new LogOptions { Level = LogVerbosity.Error }, TextWriter.Null, TimeProvider.System);

        // Nothing of the site's: a seed that took the node in all the same would learn nothing from it.
        var task = new NodeTask(new SyntheticTrainer(1), ModelShape.Flat(1));
        NodeOptions own = node.Options with { State = Path.Combine(node.Options.State, Name), ExitWhenRunEnds = false };
        var run = new HostedRun(Name) { Over = Task.Delay(DialMax, _ending.Token) };
        SiteContext site = node.Site with { Ledgers = new SiteLedgers(silent) };
        NodeHost.RunOnce(node with { Options = own, Log = silent, Site = site }, task, new SingleRunGate(null), run);
        Directory.Delete(own.State, recursive: true);
    }

    private void Work()
    {
        var frame = new ArrayBufferWriter<byte>();
        WireCodec.Write(new WireMessage.FromSeed(new ClientMessage.TrainTask(new TaskKey(new RoundNumber(1), 1, 0), default, 1,
            new LocalTraining(), TimeSpan.Zero)), frame);
        WireCodec.Read(frame.WrittenSpan, WireSide.Seed);
        if (part.Data!.Study is null)
        {
            Train(part.Data.Rows!.Table);
        }

        InProcessFederation.Rehearse(isMasked || part.Data.Study is not null ? $"{Play}\n{Masked}" : Play, _ending.Token);
        if (part.Data.Study is { Table: { AllRows: <= RowsMax } table })
        {
            Analyse(table, part.Description!.Study! with { Validation = null });
        }

        node.Log.Event(LogLevel.Debug, "rehearsed", "the code of the first round is compiled");
    }

    /// <summary>Answers the first queries of the accepted study for this site alone, and discards the answers.</summary>
    private void Analyse(StudyTable table, StudyPlan plan)
    {
        FederationOptions options = node.Options.Federation with { Study = plan };
        var study = new LocalStudy(options, StudyNeeds.Of(plan, options.Methods), [(Name, table)]);
        (IQueryAnswerer answerer, byte[] state) = (study.AnswererOf(new ClientId(0)), study.Source.Start());
        for (int round = 0; round < QueriesMax && !_ending.IsCancellationRequested && study.Source.Ask(state) is { } query; round++)
        {
            state = study.Source.Update(state, answerer.Answer(query.Body, _ending.Token));
        }
    }

    private void Train(Table table)
    {
        Schema schema = SchemaFit.Of(table.Profile, table.Options);
        if (table.Profile.Rows <= RowsMax)
        {
            table.Read(schema);
        }

        var sample = new RunBrief(Name, RunStage.Train) { Schema = schema, Model = ModelTerms.Of(node.Options.Federation.Model) };
        byte[] brief = JsonSerializer.SerializeToUtf8Bytes(sample, AgreementJson.Default.RunBrief);
        JsonSerializer.Deserialize(brief, AgreementJson.Default.RunBrief);

        string directory = Path.Combine(node.Options.State, Name);
        var updates = new FileFinishedUpdates(Path.Combine(directory, "finished"), Name, _ => { });
        float[] values = [0, 1];
        updates.Save(new FinishedUpdate(new RoundNumber(1), default, 1, new LocalTraining(),
            new LocalUpdate.Ready(values, new UpdateNote(Sha256Digest.Of(values), 1, 1, 1, null, null))));
        Directory.Delete(directory, recursive: true);
    }
}

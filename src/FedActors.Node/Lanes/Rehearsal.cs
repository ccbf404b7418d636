using FedActors.Computations.InProcess;
using FedActors.Hocon;

namespace FedActors.Node.Lanes;

/// <summary>
/// Warms up the JIT compiler while the node waits for other sites, by connecting and then training or analysing once.
/// Otherwise, nodes that share a machine would all JIT-compile their code at once when the run starts. The warm-up has no side
/// effects, and a failure is harmless.
/// </summary>
/// <param name="isMasked">Whether the run uses secure aggregation.</param>
internal sealed class Rehearsal(NodeContext node, SiteRun part, bool isMasked)
{
    // No run has this name, so no seed node admits the warm-up session.
    private const string Name = "rehearsal";

    private const string Play = $$"""
        name = {{Name}}, run { rounds = 2, cohort = 5 }, model.kind = softmax, threads = 1
        data { source = blobs, centres = 5, blobs { features = 2, classes = 2, examples = 40, test-examples = 10 } }
        """;

    private const string Masked =
        "aggregation { encryption = secagg-plus, dropout-rate = 0.2, corruption-rate = 0 }, training.clip-norm = 1";

    // Limits on the warm-up. Larger tables are skipped, because reading them would take longer than the warm-up saves.
    private const int RowsMax = 10_000, QueriesMax = 4;

    // The delay before the warm-up starts. A warm-up gains nothing if the last site connects within this time.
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
    /// Ends the warm-up and waits until its connection is closed. An open warm-up connection could supersede the node's real
    /// session.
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
            node.Log.Event(LogLevel.Debug, "not-rehearsed", "the warm-up failed, so the first round may be slightly slower: "
                + $"{error.Message}",
                ("reason", error.Message));
        }
    }

    /// <summary>
    /// Opens a session to warm up the connection code. The seed node refuses the session, because the sites have not yet agreed
    /// on a schema.
    /// </summary>
    private void Dial()
    {
        using var silent = new HostLog(new LogOptions { Level = LogVerbosity.Error }, TextWriter.Null, TimeProvider.System);

        // Use synthetic data, so that nothing is disclosed even if a seed node admits the session.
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

        node.Log.Event(LogLevel.Debug, "rehearsed", "the warm-up for the first round has finished");
    }

    /// <summary>
    /// Computes answers to the first queries of the accepted study using only this site's data, and discards the answers.
    /// </summary>
    private void Analyse(StudyTable table, StudyPlan plan)
    {
        FederationOptions options = node.Options.Federation with { Study = plan, Model = new ModelOptions() };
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

namespace FedActors.Simulation.Chaos;

/// <summary>
/// Replays the server's side of a strategy over the committed records, without any faults. The state that the real aggregators
/// produced across failovers must match the replayed state bit for bit. Sums use plain integers; the strategy's step is the
/// production code, which has its own tests.
/// </summary>
internal sealed class ServerReplay(SimulatedRun run)
{
    private readonly Strategy _strategy = run.Task.Strategy;
    private readonly RunOptions _options = run.Options;
    private readonly ModelVector? _own = SharedLayout.InitialServer(SharedLayout.ModelLength(run.Task.InitialModel.Dimension, run.Task.Strategy), run.Task.Strategy);

    /// <summary>
    /// The digest of the expected server state after the last record; null if the strategy has no server state.
    /// </summary>
    public Sha256Digest? Own => _own is null ? null : ModelFile.Digest(_own);

    /// <param name="whole">The divisor of the sum; null to use the total weight of the updates.</param>
    public ModelVector Next(ModelVector model, RoundRecord record, double? whole, Func<AcceptedUpdate, float[]> valuesOf)
    {
        var next = new ModelVector(model.Shape);
        // Both value bounds are powers of two, so the scale exponents of the strategy's scalars and of the parameters differ by
        // exactly log2 of the ratio of the bounds.
        int coarser = Math.ILogB(_strategy.SharedNumberMax) - Math.ILogB(_options.UpdateValueMax);
        var sum = new PlainSum(model.Dimension, record, valuesOf, model.Dimension - _strategy.SharedNumbers.Count, record.ScaleExponent - coarser);
        RoundClose.Run(_strategy, sum, model.Values, next.Values, whole, _options.ServerRoundOf(record.Round, sum.Count), _own is null ? default : _own.Values, shape: model.Shape);
        return next;
    }

    /// <summary>A naive, element-by-element reference implementation of the fixed-point sum.</summary>
    private sealed class PlainSum(int dimension, RoundRecord record, Func<AcceptedUpdate, float[]> valuesOf, int numbersAt, int numbersExponent) : IClosedSum
    {
        public int Dimension => dimension;

        public int Count => record.Accepted.Count;

        public long TotalWeight => record.Accepted.Sum(update => update.Weight);

        public void MeanInto(Span<double> destination, int offset, double divisor)
        {
            for (int i = 0; i < destination.Length; i++)
            {
                int exponent = offset + i < numbersAt ? record.ScaleExponent : numbersExponent;
                Int128 sum = 0;
                foreach (AcceptedUpdate update in record.Accepted)
                {
                    sum += (Int128)Math.Round(Math.ScaleB((double)valuesOf(update)[offset + i] * update.Weight, exponent), MidpointRounding.ToEven);
                }

                destination[i] = (long)sum / Math.ScaleB(divisor, exponent);
            }
        }

        public Sha256Digest Digest() => record.SumDigest;
    }
}

/// <summary>
/// Replays the sites' side of a run without any failures. A site's state advances only with updates that were counted in
/// committed rounds. The real sites' updates must match the replay bit for bit, which shows that no control variate or
/// compression residual was lost or applied twice.
/// </summary>
internal sealed class CentreReplay(SimulatedRun run)
{
    // The tolerance is far larger than any accumulated rounding error, and far smaller than the effect of a single control
    // variate.
    private const double MeanErrorMax = 1e-3;

    private readonly Dictionary<ClientId, VolatileMemory> _memories = [];
    private readonly Dictionary<(ClientId, RoundNumber, Sha256Digest), TrainingTask> _shortened = [];

    /// <summary>Remembers where a task was cut short, which a record does not say.</summary>
    public void Note(TrainingTask task, Sha256Digest body)
    {
        if (task.IsCutShort)
        {
            _shortened[(task.Client, task.Round, body)] = task;
        }
    }

    /// <summary>
    /// Returns a description of the first update in the record that differs from the replay, or null if all match.
    /// </summary>
    public string? FlawOf(RoundRecord record, ModelVector model)
    {
        foreach (AcceptedUpdate update in record.Accepted)
        {
            VolatileMemory memory = _memories.TryGetValue(update.Client, out VolatileMemory? there) ? there : _memories[update.Client] = new VolatileMemory();
            var task = new TrainingTask(run.Options.Seed, record.Round, update.Client, run.Options.Local);
            if (_shortened.TryGetValue((update.Client, record.Round, update.Body), out TrainingTask? cut))
            {
                task = task with { Local = cut.Local, IsCutShort = true, StepsExpected = cut.StepsExpected };
            }

            LocalUpdate made = LocalRound.Run(new LocalCentre(run.Task.TrainerOf(update.Client)) { Memory = memory }, task, model, CancellationToken.None);
            memory.Settle(record.Round);
            if (made is not LocalUpdate.Ready ready || ready.Note.Body != update.Body)
            {
                return $"round {record.Round}: {update.Client} sent update {update.Body.Short}, but a replay of only the site's "
                    + $"counted tasks produces {(made as LocalUpdate.Ready)?.Note.Body.Short ?? "nothing"}";
            }
        }

        return null;
    }

    /// <summary>
    /// Returns an error if SCAFFOLD's server control variate is not the mean of the sites' control variates; otherwise null.
    /// The check is skipped if updates or models are compressed.
    /// </summary>
    public string? FlawOfControl(ModelVector model)
    {
        if (run.Task.Strategy is not Scaffold || run.Options.Local.Compression != UpdateCompression.None || !run.Options.Download.IsPlain)
        {
            return null;
        }

        int length = model.Dimension / 2;
        for (int i = 0; i < length; i++)
        {
            double mean = _memories.Values.Sum(memory => memory.Find("control", new RoundNumber(int.MaxValue))?[i] ?? 0.0) / run.Task.Centres;
            if (!(Math.Abs(mean - model.Values[length + i]) <= MeanErrorMax))
            {
                return $"element {i} of the server's control variate is {model.Values[length + i]:R}, but the mean of the "
                    + $"sites' control variates is {mean:R}";
            }
        }

        return null;
    }
}

namespace FedActors.Simulation.Chaos;

/// <summary>
/// The server's half of a strategy, taken for one committed record after the other by someone who never dies: what several aggregators made of it together
/// must be the same, to the bit. Sums are those of plain integers; the strategy's step is its own, which is the matter of its tests.
/// </summary>
internal sealed class ServerReplay(SimulatedRun run)
{
    private readonly Strategy _strategy = run.Task.Strategy;
    private readonly RunOptions _options = run.Options;
    private readonly ModelVector? _own = SharedLayout.InitialServer(SharedLayout.ModelLength(run.Task.InitialModel.Dimension, run.Task.Strategy), run.Task.Strategy);

    /// <summary>Digest of what the server would keep after the last record; null where it keeps nothing.</summary>
    public Sha256Digest? Own => _own is null ? null : ModelFile.Digest(_own);

    /// <param name="whole">What the sum is divided by; null for its weight.</param>
    public ModelVector Next(ModelVector model, RoundRecord record, double? whole, Func<AcceptedUpdate, float[]> valuesOf)
    {
        var next = new ModelVector(model.Shape);
        // Both bounds are powers of two: by as much as the one for numbers is greater, their unit is.
        int coarser = Math.ILogB(_strategy.SharedNumberMax) - Math.ILogB(_options.UpdateValueMax);
        var sum = new PlainSum(model.Dimension, record, valuesOf, model.Dimension - _strategy.SharedNumbers.Count, record.ScaleExponent - coarser);
        RoundClose.Run(_strategy, sum, model.Values, next.Values, whole, _options.ServerRoundOf(record.Round, sum.Count), _own is null ? default : _own.Values, shape: model.Shape);
        return next;
    }

    /// <summary>The definition of the ring's sum, element by element.</summary>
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
/// The centres' half of a run by centres that never die and remember exactly the updates that committed rounds have counted. What real ones sent must be the
/// same, to the bit: then no control variate and nothing that compression left over was lost or used twice.
/// </summary>
internal sealed class CentreReplay(SimulatedRun run)
{
    // Far above the rounding of any number of rounds, and far below one variate.
    private const double MeanErrorMax = 1e-3;

    private readonly Dictionary<ClientId, VolatileMemory> _memories = [];

    /// <summary>What is wrong with the updates of a record, as a sentence; null where nothing is.</summary>
    public string? FlawOf(RoundRecord record, ModelVector model)
    {
        foreach (AcceptedUpdate update in record.Accepted)
        {
            VolatileMemory memory = _memories.TryGetValue(update.Client, out VolatileMemory? there) ? there : _memories[update.Client] = new VolatileMemory();
            var task = new TrainingTask(run.Options.Seed, record.Round, update.Client, run.Options.Local);
            LocalUpdate made = LocalRound.Run(new LocalCentre(run.Task.TrainerOf(update.Client)) { Memory = memory }, task, model, CancellationToken.None);
            memory.Settle(record.Round);
            if (made is not LocalUpdate.Ready ready || ready.Note.Body != update.Body)
            {
                return $"round {record.Round}: {update.Client} sent {update.Body.Short}; one that remembers just its counted updates sends {(made as LocalUpdate.Ready)?.Note.Body.Short ?? "nothing"}";
            }
        }

        return null;
    }

    /// <summary>Whether SCAFFOLD's c is the mean of all c_i, as a sentence where it is not; null too where updates or models are rounded.</summary>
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
                return $"c[{i}] is {model.Values[length + i]:R}; the mean of the centres' own is {mean:R}";
            }
        }

        return null;
    }
}

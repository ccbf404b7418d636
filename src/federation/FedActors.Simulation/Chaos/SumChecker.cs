namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that every committed model equals, bit for bit, a plain-integer recomputation from the updates in its record. The
/// update bodies are captured by digest as they are added, and the recomputation shares no code with the production sum. For a
/// run with a robust rule, the rule is applied again to the record's updates instead; the rule itself has its own tests.
/// </summary>
internal sealed class SumChecker : WorldChecker
{
    // The bound on the noise, in standard deviations. In practice, random noise never exceeds this bound, no matter how many
    // worlds are simulated.
    private const double DeviationsMax = 12;

    private readonly Dictionary<Sha256Digest, float[]> _bodies = [];
    private readonly Dictionary<Sha256Digest, ModelVector> _released = [];
    private readonly List<((ClientId, RoundNumber, Sha256Digest) Task, float[] Values)> _trained = [];
    private readonly Dictionary<Sha256Digest, int> _trainedBefore = [];
    private readonly Dictionary<RoundNumber, Sha256Digest> _models = [];
    private readonly VersionOptions? _versions;
    private readonly ServerReplay? _server;
    private readonly CentreReplay? _centres;
    private readonly long _fullWeight;
    private readonly int _cohort;
    private readonly bool _isMasked;

    public SumChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report)
    {
        (_cohort, _versions, _isMasked) = (Options.CohortSize, Options.Versions, Options.Encryption is not null);
        _server = run.Task.Strategy is FedAvg ? null : new ServerReplay(run);
        _centres = Options.TellsLastCounted ? new CentreReplay(run) : null;
        _fullWeight = Options.Encryption?.WeightMax ?? 1L << 28;
        run.Trained += (client, task, model, update) =>
        {
            _centres?.Note(task, update.Note.Body);

            // A site with a poisoned (non-finite) update refuses to mask it.
            if (_isMasked && Array.TrueForAll(update.Values, float.IsFinite))
            {
                _trained.Add(((client, task.Round, ModelFile.Digest(model)), update.Values));
            }
        };
        run.Journal.Answered += (_, record, _, outcome) =>
        {
            if (outcome == CommitOutcome.Committed && record.Privacy is not null && run.Models.Find(record.NextModel) is { } model)
            {
                _released.TryAdd(record.NextModel, SeedStore.CopyOf(model));
            }
        };
        run.Folded += (_, order, body) =>
        {
            float[] values = new float[body.Length];
            body.Read(0, values);
            _bodies.TryAdd(order.Body, values);
            _trainedBefore.TryAdd(order.Body, _trained.Count);
            Require("body-as-named", Sha256Digest.Of(values) == order.Body, $"round {order.Into}: the update from "
                + $"{order.Client} that was added to the sum does not have the declared digest {order.Body.Short}");
        };
    }

    public override void Finish()
    {
        ModelVector model = Run.Task.InitialModel, before = model;
        foreach (RoundRecord record in Run.Journal.ReadDisk())
        {
            ModelVector? next = Next(record, model, before);
            if (next is null)
            {
                return;
            }

            (before, model) = (model, next);
        }

        string? uneven = _centres?.FlawOfControl(model);
        Require("control-is-the-mean", uneven is null, $"{uneven}");
    }

    /// <summary>
    /// Recomputes the model that the recorded round should have produced. Returns null if the result differs from the committed
    /// model or cannot be compared with it.
    /// </summary>
    private ModelVector? Next(RoundRecord record, ModelVector model, ModelVector before)
    {
        Sha256Digest name = ModelFile.Digest(model);
        AcceptedUpdate? unseen = record.Accepted.FirstOrDefault(update => !_bodies.ContainsKey(update.Body));
        if (!Require(
                "models-follow-each-other", record.Model == name,
                $"round {record.Round} started from model {record.Model.Short}, but round {record.Round.Value - 1} ended with "
                + $"model {name.Short}")
            || !Require("counted-means-folded", unseen is null, $"round {record.Round} counts update {unseen!.Body.Short} from "
                + $"{unseen.Client}, but that update was never added to a sum"))
        {
            return null;
        }

        _models[record.Round] = record.Model;
        string? flaw = _centres?.FlawOf(record, model);
        if (!Require("centres-remember-what-counted", flaw is null, $"{flaw}"))
        {
            return null;
        }

        if (Options.Rule is not null && record.Accepted.Count == 0)
        {
            // A robust aggregation rule needs at least one update. The missed quorum is reported by another checker.
            return null;
        }

        ModelVector next = Options.Rule is { } rule ? Recombine(rule, record, model, before)
            : _server is not null ? _server.Next(model, record, _versions is null ? null : WholeOf(record), update => _bodies[update.Body])
            : Recompute(model, record);
        if (record.Privacy is not null)
        {
            if (!_released.TryGetValue(record.NextModel, out ModelVector? noisy))
            {
                // The round's model had already been evicted when the commit was found in the journal, so there is nothing to
                // compare.
                return null;
            }

            CheckNoise(next, noisy, record);
            next = noisy;
        }
        else if (!Options.Download.IsPlain)
        {
            ModelStep.Round(Options.Download, model, next, Options.Seed, record.Round, out _);
        }

        name = ModelFile.Digest(next);
        return Require(
                "sum-equals-recomputation", name == record.NextModel,
                $"round {record.Round}: the record's {record.Accepted.Count} updates produce model {name.Short}, but model "
                + $"{record.NextModel.Short} was committed")
            && Require(
                "server-remembers", _server is null || record.ServerVectors == _server.Own,
                $"round {record.Round}: the server state of {Run.Task.Strategy.Name} is "
                + $"{record.ServerVectors?.Short ?? "nothing"}; without failures it is {_server!.Own?.Short ?? "nothing"}")
            ? next : null;
    }

    private ModelVector Recombine(IRobustRule rule, RoundRecord record, ModelVector model, ModelVector before)
    {
        using var stack = new UpdateStack(_bodies[record.Accepted[0].Body].Length, record.Accepted.Count);
        foreach (AcceptedUpdate update in record.Accepted)
        {
            stack.Fold(update.Key, new UpdateVector(_bodies[update.Body]), update.Weight, float.MaxValue);
        }

        stack.Combine(rule, Options.Seed, record.Round, null, model.Values, before.Values);
        var next = new ModelVector(model.Shape);
        RoundClose.Run(Run.Task.Strategy, stack, model.Values, next.Values, _versions is null ? null : WholeOf(record), shape: model.Shape);
        return next;
    }

    /// <summary>Checks that a noisy model differs from the exact model, but by no more than the noise can explain.</summary>
    private void CheckNoise(ModelVector exact, ModelVector noisy, RoundRecord record)
    {
        double deviation = 0;
        for (int i = 0; i < exact.Dimension; i++)
        {
            deviation = Math.Max(deviation, Math.Abs((double)noisy.Values[i] - exact.Values[i]));
        }

        PrivacyCharge charge = record.Privacy!;
        // With adaptive clipping, the noisy count of clipped updates uses part of the budget, so the sum's noise is somewhat
        // larger than the noise multiplier times the clip bound.
        double widest = DeviationsMax * 2 * charge.NoiseMultiplier * charge.ClipNorm / _cohort;
        Require(
            "noise-as-wide-as-promised", deviation > 0 && deviation <= widest,
            $"round {record.Round}: the model differs from the noise-free model by {deviation}; noise multiplier "
            + $"{charge.NoiseMultiplier} and clipping norm {charge.ClipNorm} allow at most {widest}");
    }

    private ModelVector Recompute(ModelVector model, RoundRecord record)
    {
        var next = new ModelVector(model.Shape);
        double weight = record.Accepted.Sum(update => update.Weight), whole = WholeOf(record);
        for (int i = 0; i < model.Dimension; i++)
        {
            Int128 sum = 0;
            foreach (AcceptedUpdate update in record.Accepted)
            {
                sum += (Int128)Math.Round(Math.ScaleB((double)ValuesOf(record, update)[i] * update.Weight, record.ScaleExponent), MidpointRounding.ToEven);
            }

            double step = (long)sum / Math.ScaleB(whole, record.ScaleExponent);
            // If sites send whole models, the next model is (1 - a) times the current model plus a times the sites' mean model,
            // where a is the mixing weight.
            next.Values[i] = (float)(model.Values[i] + (_versions is { Mixes: true } ? step - (weight / whole * model.Values[i]) : step));
        }

        return next;
    }

    private double WholeOf(RoundRecord record) =>
        record.Privacy is not null ? _cohort : _versions is { } versions ? (double)versions.BufferSize * _fullWeight : record.Accepted.Sum(update => update.Weight);

    /// <summary>
    /// Returns the values that an update contributed to the sum. For a masked update, these are the values before masking,
    /// from the site's last training: a repeated task may have been shortened differently.
    /// </summary>
    private float[] ValuesOf(RoundRecord record, AcceptedUpdate update) => _isMasked
        ? _trained.Take(_trainedBefore[update.Body])
            .Last(trained => trained.Task == (update.Client, update.TrainedFor, _models[update.TrainedFor])).Values
        : _bodies[update.Body];
}

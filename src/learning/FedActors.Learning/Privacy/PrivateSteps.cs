namespace FedActors.Learning.Privacy;

/// <summary>
/// Selects the examples of each step and adds noise to the sum of their clipped gradients. All trainers share this class, so
/// that one privacy analysis covers them all.
/// </summary>
internal sealed unsafe class PrivateSteps : IDisposable
{
    private readonly SecretBits _secrets;
    private readonly PoissonSampler? _sampler;
    private readonly TreeGradient? _tree;
    private readonly int _examples, _batchSize, _length;
    private int _nextBatch;

    /// <param name="local">Training settings with <see cref="LocalTraining.ExamplePrivacy"/> set.</param>
    /// <param name="length">The length of a gradient, a multiple of 16.</param>
    public PrivateSteps(LocalTraining local, int examples, int round, int length, ISecretRandomness secrets)
    {
        ExamplePrivacy privacy = local.ExamplePrivacy!;
        double rate = local.SamplingRateOn(examples), deviation = privacy.NoiseMultiplier * privacy.ClipNorm;
        int perPass = local.StepsPerPass(examples), steps = local.GradientOnly ? 1 : local.StepsOn(examples);
        (_examples, _length) = (examples, length);
        ExpectedBatch = rate * examples;
        ClipNorm = privacy.ClipNorm * (1 - LatticeNoise.ClipMargin);
        _batchSize = perPass == 1 ? examples : local.BatchSize;
        _nextBatch = (int)((ulong)round * (ulong)steps % (ulong)perPass);
        _secrets = new SecretBits(secrets);
        if (privacy.Mechanism == ExampleMechanism.Sgd)
        {
            _sampler = new PoissonSampler(_secrets, rate);
            Noise = deviation > 0 ? new LatticeNoise(_secrets, deviation / ExpectedBatch, privacy.ClipNorm * examples / ExpectedBatch) : null;
        }
        else if (deviation > 0)
        {
            _tree = new TreeGradient(_secrets, length, deviation / ExpectedBatch, privacy.ClipNorm * steps, (long)privacy.RestartEpochs * perPass);
        }
    }

    /// <summary>
    /// The expected batch size. Each step's gradient sum is divided by this value, regardless of the actual batch size.
    /// </summary>
    public double ExpectedBatch { get; }

    /// <summary>The maximum norm of an example's gradient.</summary>
    public double ClipNorm { get; }

    /// <summary>The generator of each step's noise; null if there is no noise or if DP-FTRL tree noise is used.</summary>
    public LatticeNoise? Noise { get; }

    public bool IsTree => _tree is not null;

    /// <summary>
    /// Writes the indices of the next step's examples to the start of <paramref name="order"/>, and returns their count.
    /// </summary>
    public int Next(Span<int> order)
    {
        if (_sampler is not null)
        {
            return _sampler.Draw(order);
        }

        int first = _nextBatch * _batchSize, rows = Math.Min(_batchSize, _examples - first);
        for (int i = 0; i < rows; i++)
        {
            order[i] = first + i;
        }

        _nextBatch = first + rows == _examples ? 0 : _nextBatch + 1;
        return rows;
    }

    /// <summary>Adds noise to a sum of clipped gradients that has already been divided by <see cref="ExpectedBatch"/>.</summary>
    public void Protect(float* gradient)
    {
        Noise?.AddTo(gradient, _length);
        _tree?.Protect(new Span<float>(gradient, _length));
    }

    public void Dispose() => _secrets.Dispose();
}

/// <summary>
/// Samples each of n examples independently with the same probability, in time proportional to the sample size.
/// </summary>
/// <remarks>
/// The gaps between sampled examples are geometric (L. Devroye, "Non-uniform random variate generation", 1986, X.2). They come
/// from 53-bit uniforms, so each probability is accurate to about 2^-53. The sample must stay secret, so it uses secret random
/// bits.
/// </remarks>
internal sealed class PoissonSampler(SecretBits secrets, double rate)
{
    private readonly double _logMissed = LogOfMissed(rate);

    /// <summary>
    /// Writes the indices of the sampled examples in ascending order, and returns their count, which may be zero.
    /// </summary>
    /// <param name="order">A buffer with one element per example. The elements after the sampled indices are undefined.</param>
    public int Draw(Span<int> order)
    {
        Invariant.Require(rate is > 0 and <= 1);
        int drawn = 0;
        for (long next = Gap(); next < order.Length; next += 1 + Gap())
        {
            order[drawn++] = (int)next;
        }

        return drawn;
    }

    /// <summary>
    /// Computes log(1 - rate) accurately even for small rates, using W. Kahan's correction for the rounded difference.
    /// </summary>
    private static double LogOfMissed(double rate)
    {
        double missed = 1 - rate;
        return missed == 1 ? -rate : Math.Log(missed) * (-rate / (missed - 1));
    }

    private long Gap()
    {
        if (rate >= 1)
        {
            return 0;
        }

        // At very low sampling rates, the gap to the next sampled example could overflow a long, so cap it.
        double gap = Math.Floor(Math.Log(secrets.NextUniform()) / _logMissed);
        return gap < int.MaxValue ? (long)gap : int.MaxValue;
    }
}

/// <summary>The source of secret randomness for private training, and whether metrics are reported with the update.</summary>
/// <param name="Of">
/// Returns the randomness of one task. Real nodes use the system's generator. A simulation gives each task its own stream, so
/// that results do not depend on thread scheduling.
/// </param>
/// <param name="ReleasesMetrics">
/// Whether the trainer reports training losses and evaluation results. They are computed from the examples and have no privacy
/// protection.
/// </param>
internal sealed record TrainingSecrets(Func<TrainingTask, ISecretRandomness> Of, bool ReleasesMetrics = false);

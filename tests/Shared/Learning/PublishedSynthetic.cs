using FedActors.Data.Examples;
using FedActors.Learning.Datasets;

namespace Shared.Learning;

/// <summary>
/// Reproduces the Synthetic(1, 1) data sets of the authors' published script exactly. The script uses numpy's
/// <c>RandomState</c>: a Mersenne twister, with Gaussians by the polar method.
/// </summary>
/// <remarks>
/// M. Matsumoto, T. Nishimura, "Mersenne twister", 1998; G. Marsaglia, T. Bray, "A convenient method for generating normal variables", 1964. The script does
/// not seed its draws, and shuffles examples that are independent already; here the first nine tenths are for training.
/// </remarks>
internal sealed class PublishedSynthetic
{
    private const int Words = 624, Middle = 397, Centres = 30, Features = 60, Classes = 10;

    private readonly uint[] _state = new uint[Words];
    private int _next = Words;
    private double? _spare;

    private PublishedSynthetic(uint seed)
    {
        for (uint i = 0; i < Words; i++)
        {
            _state[i] = seed;
            seed = (1812433253 * (seed ^ (seed >> 30))) + i + 1;
        }
    }

    /// <summary>The data set after <c>numpy.random.seed(seed)</c>.</summary>
    public static SiteSets Draw(uint seed)
    {
        var random = new PublishedSynthetic(seed);
        int[] counts = [.. random.Gaussians(Centres, 0, 1).Select(x => (int)Math.Exp(4 + (2 * x)) + 50)];
        double[] models = random.Gaussians(Centres, 0, 1), means = random.Gaussians(Centres, 0, 1);
        double[][] centres = [.. means.Select(mean => random.Gaussians(Features, mean, 1))];
        var train = new ExampleSet[Centres];
        var test = new ExampleSet[Centres];
        for (int centre = 0; centre < Centres; centre++)
        {
            ExampleSet all = random.Examples(counts[centre], models[centre], centres[centre]);
            int trained = (int)(0.9 * all.Count);
            int[] order = [.. Enumerable.Range(0, all.Count)];
            (train[centre], test[centre]) = (all.Subset(order.AsSpan(0, trained)), all.Subset(order.AsSpan(trained)));
        }

        return new SiteSets(train, test);
    }

    private ExampleSet Examples(int count, double model, double[] centre)
    {
        double[] weights = Gaussians(Features * Classes, model, 1), bias = Gaussians(Classes, model, 1), drawn = Gaussians(count * Features, 0, 1);
        var labels = new int[count];
        for (int i = 0; i < count; i++)
        {
            double[] logits = [.. bias];
            for (int j = 0; j < Features; j++)
            {
                ref double x = ref drawn[(i * Features) + j];
                x = (x * Math.Sqrt(Math.Pow(j + 1, -1.2))) + centre[j];
                for (int c = 0; c < Classes; c++)
                {
                    logits[c] += x * weights[(j * Classes) + c];
                }
            }

            labels[i] = Array.IndexOf(logits, logits.Max());
        }

        return ExampleSet.Classification([.. drawn.Select(x => (float)x)], Features, labels, Classes);
    }

    private double[] Gaussians(int count, double mean, double deviation) => [.. Enumerable.Range(0, count).Select(_ => mean + (deviation * Gaussian()))];

    private double Gaussian()
    {
        if (_spare is { } spare)
        {
            _spare = null;
            return spare;
        }

        double x, y, square;
        do
        {
            (x, y) = ((2 * Uniform()) - 1, (2 * Uniform()) - 1);
            square = (x * x) + (y * y);
        }
        while (square is >= 1 or 0);

        double factor = Math.Sqrt(-2 * Math.Log(square) / square);
        _spare = factor * x;
        return factor * y;
    }

    private double Uniform() => (((Word() >> 5) * 67108864.0) + (Word() >> 6)) / 9007199254740992.0;

    private uint Word()
    {
        if (_next == Words)
        {
            for (int i = 0; i < Words; i++)
            {
                uint joined = (_state[i] & 0x80000000) | (_state[(i + 1) % Words] & 0x7fffffff);
                _state[i] = _state[(i + Middle) % Words] ^ (joined >> 1) ^ ((joined & 1) * 0x9908b0df);
            }

            _next = 0;
        }

        uint word = _state[_next++];
        word ^= word >> 11;
        word ^= (word << 7) & 0x9d2c5680;
        word ^= (word << 15) & 0xefc60000;
        return word ^ (word >> 18);
    }
}

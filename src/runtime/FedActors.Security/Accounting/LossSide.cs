using System.Numerics;

namespace FedActors.Security.Accounting;

/// <summary>
/// The part of <see cref="LossSpectra"/> for one direction of the privacy loss: adding or removing a protected record or site.
/// </summary>
/// <param name="window">Supplies the exponential tilt. The bounds of the window are recomputed for each release count.</param>
/// <param name="length">The length of the circular convolution; a power of two.</param>
internal sealed class LossSide(TiltedWindow window, double interval, int length)
{
    // Truncated losses are approximated in groups of this many grid cells. Their total mass is at most 1e-7 times delta.
    private const int Bundle = 64, StepsMax = 100;

    private readonly double _tilt = window.Tilt;
    private readonly List<Kind> _kinds = [];
    private int[] _frequencies = [];

    /// <summary>Registers the losses of one kind of release and adds their tilted masses to the circular buffer.</summary>
    public void Take(SampledGaussianLoss loss, SampledReleases release, double[] ring)
    {
        bool isRemove = window.Direction == LossDirection.Remove;
        double[] mass = isRemove ? loss.RemoveMass : loss.AddMass;
        int first = isRemove ? loss.First : -loss.First, direction = isRemove ? 1 : -1;
        double scale = release.LogMoment(window.Direction, _tilt) / release.Count;
        for (int i = 0, index = first; i < mass.Length; i++, index += direction)
        {
            ring[index & (length - 1)] += mass[i] * Math.Exp((_tilt * index * interval) - scale);
        }

        _kinds.Add(new Kind(mass, first, direction, scale, isRemove ? loss.RemoveInfinite : loss.AddInfinite));
    }

    /// <summary>
    /// Keeps the frequencies that are still significant at the minimum release counts. Returns false if too many frequencies
    /// remain.
    /// </summary>
    public bool Keep(List<(double[] Real, double[] Imaginary)> spectra, long[] least, double lost, int most)
    {
        var kept = new List<(int Frequency, int Index)>();
        int shift = 32 - BitOperations.Log2((uint)length);
        for (int index = 0; index < length; index++)
        {
            // Spectra are in bit-reversed order; negative frequencies mirror the positive ones.
            int frequency = (int)(Reversed((uint)index) >> shift);
            double left = 0;
            for (int kind = 0; kind < spectra.Count && frequency <= length / 2; kind++)
            {
                left += least[kind] * Math.Log(Complex.Abs(Value(spectra[kind], index)) / Value(spectra[kind], 0).Real);
            }

            if (frequency <= length / 2 && !(left < Math.Log(lost)))
            {
                kept.Add((frequency, index));
                if (kept.Count > most)
                {
                    return false;
                }
            }
        }

        _frequencies = [.. kept.Select(one => one.Frequency)];
        for (int kind = 0; kind < spectra.Count; kind++)
        {
            _kinds[kind].Spectrum = [.. kept.Select(one => Value(spectra[kind], one.Index))];
        }

        return true;
    }

    public double Epsilon(IReadOnlyList<SampledReleases> releases, double delta)
    {
        Sum sum = Compose(releases);
        if (sum.Infinite >= delta)
        {
            return double.PositiveInfinity;
        }

        // Search downwards from the Chernoff bound, because far below the solution the tilted masses are only rounding noise.
        double high = Math.Max(0, sum.Bound(delta - sum.Infinite)), low = high, step = 1 / _tilt, atLow;
        do
        {
            (low, step) = (Math.Max(0, low - step), 2 * step);
            atLow = sum.Delta(low);
        }
        while (atLow <= delta && low > 0);

        if (atLow <= delta)
        {
            return 0;
        }

        // Regula falsi (Illinois variant) on the logarithm of delta, which is nearly linear in epsilon.
        double left = Math.Log(atLow / delta), right = Math.Log(Math.Max(sum.Delta(high), double.Epsilon) / delta);
        for (int i = 0, stayed = 0; i < StepsMax && high - low > 1e-13 * high; i++)
        {
            double at = i < 3 ? (low + high) / 2 : low + ((high - low) * left / (left - right));
            double there = Math.Log(Math.Max(sum.Delta(at), double.Epsilon) / delta);
            if (there == 0 || at <= low || at >= high)
            {
                return Math.Clamp(at, low, high);
            }

            if (there > 0)
            {
                (low, left, right, stayed) = (at, there, stayed > 0 ? right / 2 : right, 1);
            }
            else
            {
                (high, right, left, stayed) = (at, there, stayed < 0 ? left / 2 : left, -1);
            }
        }

        return high;
    }

    private Sum Compose(IReadOnlyList<SampledReleases> releases)
    {
        TiltedWindow here = TiltedWindow.At(releases, window.Direction, _tilt);
        long first = (long)Math.Floor(((here.Low + here.High) / 2 / interval) - (length / 2.0));
        var product = new Complex[_frequencies.Length];
        Array.Fill(product, Complex.One);
        double logScale = 0, infinite = here.Above;
        for (int i = 0; i < releases.Count; i++)
        {
            Kind kind = _kinds[i];
            Complex[] cut = CutOff(kind, releases[i], out double mass);
            infinite += releases[i].Count * (kind.Infinite + mass);
            double whole = (kind.Spectrum[0] - cut[0]).Real;
            logScale += releases[i].Count * (kind.LogScale + Math.Log(whole));
            for (int f = 0; f < product.Length; f++)
            {
                product[f] *= LossComposition.Power((kind.Spectrum[f] - cut[f]) / whole, releases[i].Count);
            }
        }

        return new Sum(product, _frequencies, length, interval, _tilt, first, logScale, infinite);
    }

    /// <summary>
    /// Returns the spectrum of the tail losses that are treated as infinite at this release count. With fewer releases, more of
    /// each release's tail may be truncated.
    /// </summary>
    private Complex[] CutOff(Kind kind, SampledReleases release, out double mass)
    {
        (int lowest, int highest) = SampledGaussianLoss.Cells(release, interval);
        int last = kind.Direction > 0 ? highest : -lowest;
        var cut = new Complex[_frequencies.Length];
        mass = 0;
        int from = kind.Direction > 0 ? last + 1 - kind.First : 0, to = kind.Direction > 0 ? kind.Mass.Length : kind.First - last;
        for (int start = from; start < to; start += Bundle)
        {
            double sum = 0, tilted = 0, moment = 0;
            for (int i = start; i < Math.Min(to, start + Bundle); i++)
            {
                long index = kind.First + ((long)i * kind.Direction);
                double weight = kind.Mass[i] * Math.Exp((_tilt * index * interval) - kind.LogScale);
                (sum, tilted, moment) = (sum + kind.Mass[i], tilted + weight, moment + (weight * index));
            }

            mass += sum;
            for (int f = 0; f < cut.Length && tilted > 0; f++)
            {
                cut[f] += Complex.FromPolarCoordinates(tilted, -2 * Math.PI * _frequencies[f] * (moment / tilted) / length);
            }
        }

        return cut;
    }

    /// <summary>
    /// Extracts the spectrum value for this direction (add or remove). The two directions are packed into the real and
    /// imaginary parts of one transform.
    /// </summary>
    private Complex Value((double[] Real, double[] Imaginary) spectrum, int index)
    {
        int mirror = FastFourier.Mirror(index);
        var here = new Complex(spectrum.Real[index], spectrum.Imaginary[index]);
        var there = new Complex(spectrum.Real[mirror], -spectrum.Imaginary[mirror]);
        return window.Direction == LossDirection.Remove ? (here + there) * 0.5 : (here - there) * new Complex(0, -0.5);
    }

    private static uint Reversed(uint x)
    {
        x = ((x >> 1) & 0x55555555) | ((x & 0x55555555) << 1);
        x = ((x >> 2) & 0x33333333) | ((x & 0x33333333) << 2);
        x = ((x >> 4) & 0x0f0f0f0f) | ((x & 0x0f0f0f0f) << 4);
        return System.Buffers.Binary.BinaryPrimitives.ReverseEndianness(x);
    }

    private sealed record Kind(double[] Mass, int First, int Direction, double LogScale, double Infinite)
    {
        public Complex[] Spectrum { get; set; } = [];
    }

    /// <summary>The total privacy loss, represented by its spectrum.</summary>
    private sealed class Sum
    {
        private readonly Complex[] _product, _flat, _steep, _atEnd;
        private readonly int[] _frequencies;
        private readonly int _length;
        private readonly double _interval, _tilt, _logScale;
        private readonly long _end;

        public Sum(
            Complex[] product, int[] frequencies, int length, double interval, double tilt, long first, double logScale,
            double infinite)
        {
            (_product, _frequencies, _length, _interval, _tilt, _logScale) =
                (product, frequencies, length, interval, tilt, logScale);
            _end = first + length;
            Infinite = infinite;
            _flat = [.. frequencies.Select(f => Complex.Reciprocal(OneLess(tilt * interval, f)))];
            _steep = [.. frequencies.Select(f => Complex.Reciprocal(OneLess((tilt + 1) * interval, f)))];
            _atEnd = [.. Enumerable.Range(0, frequencies.Length).Select(i => Phase(i, _end))];
        }

        public double Infinite { get; }

        /// <summary>Returns an epsilon at which the finite losses contribute at most the given delta (Chernoff bound).</summary>
        public double Bound(double delta) => (_logScale - Math.Log(delta)) / _tilt;

        /// <summary>
        /// Returns delta: the sum of mass * (1 - exp(epsilon - loss)) over losses above epsilon, plus the mass of infinite
        /// losses.
        /// </summary>
        public double Delta(double epsilon)
        {
            long start = Math.Min(_end, (long)Math.Floor(epsilon / _interval) + 1);
            double from = start * _interval, to = _end * _interval, sum = 0;
            double flat = Math.Exp(_logScale - (_tilt * from)), steep = flat * Math.Exp(epsilon - from);
            double flatEnd = Math.Exp(_logScale - (_tilt * to)), steepEnd = flatEnd * Math.Exp(epsilon - to);
            for (int i = 0; i < _product.Length; i++)
            {
                Complex left = Phase(i, start), right = _atEnd[i];
                Complex weight =
                    (((flat * left) - (flatEnd * right)) * _flat[i]) - (((steep * left) - (steepEnd * right)) * _steep[i]);
                bool isOnce = _frequencies[i] == 0 || 2 * _frequencies[i] == _length;
                sum += (isOnce ? 1 : 2) * (_product[i] * weight).Real;
            }

            return Math.Clamp((sum / _length) + Infinite, 0, 1);
        }

        private Complex Phase(int i, long index) =>
            Complex.FromPolarCoordinates(1, 2 * Math.PI * (_frequencies[i] * index % _length) / _length);

        /// <summary>Computes 1 - exp(-decay + i angle) without cancellation near 0.</summary>
        private Complex OneLess(double decay, int frequency)
        {
            double half = Math.PI * frequency / _length, sine = Math.Sin(half), kept = Math.Exp(-decay);
            return new Complex(-Stable.ExpMinusOne(-decay) + (2 * kept * sine * sine), -kept * Math.Sin(2 * half));
        }
    }
}

using System.Numerics.Tensors;
using FedActors.Learning.Datasets;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>
/// The first layers of a private CNN: edge and line detectors (Gabor filters) and a blur of each channel, then ReLU and max
/// pooling. They depend on no data, so the whole budget goes to the last layer.
/// </summary>
/// <remarks>F. Tramèr and D. Boneh, ICLR 2021, found fixed features better than learnt ones under noise.</remarks>
internal sealed class FixedFilters
{
    public const int Window = 5;

    private const int Orientations = 4, Detectors = 4 * Orientations, Taps = Window * Window, SideMin = 4, SideMax = 256;
    private const double Spread = 1.2, Wavelength = 4.5, PooledSide = 7.5;

    private readonly int _pool;

    private FixedFilters(PictureShape picture)
    {
        Picture = picture;
        _pool = Math.Clamp(
            (int)Math.Round(Math.Sqrt(picture.Height * picture.Width) / PooledSide), 2, Math.Min(picture.Height, picture.Width));
        Weights = [.. CreateFilters(picture.Channels).SelectMany(filter => filter).Select(weight => (float)weight)];
    }

    public PictureShape Picture { get; }

    /// <summary>The convolution's weights, as [filters, channels, window, window].</summary>
    public float[] Weights { get; }

    public int Filters => Detectors + Picture.Channels;

    public int Outputs => Filters * (Picture.Height / _pool) * (Picture.Width / _pool);

    /// <summary>The same layers in the words of <c>model.layers</c>.</summary>
    public string[] Layers => [$"conv {Filters} {Window}x{Window}", $"pool {_pool}"];

    /// <summary>Returns null if the model reads tables.</summary>
    /// <exception cref="AnalysisException">The shape is not supported.</exception>
    public static FixedFilters? Read(AnalysisSettings settings) => settings.Numbers("picture") switch
    {
        [] => null,
        [1 or 3, >= SideMin and <= SideMax, >= SideMin and <= SideMax] and var sizes =>
            new FixedFilters(new PictureShape((int)sizes[0], (int)sizes[1], (int)sizes[2])),
        _ => throw new AnalysisException(
            $"data.declared.picture needs 1 or 3 channels, and sides of {SideMin} to {SideMax} pixels."),
    };

    public double[] Apply(float[] pixels)
    {
        // On a zero-padded plane, each tap of a filter is one shifted multiple of the whole plane.
        int stride = Picture.Width + Window - 1, plane = stride * (Picture.Height + Window);
        var padded = new float[Picture.Channels * plane];
        for (int line = 0; line < Picture.Channels * Picture.Height; line++)
        {
            (int channel, int y) = Math.DivRem(line, Picture.Height);
            pixels.AsSpan(line * Picture.Width, Picture.Width)
                .CopyTo(padded.AsSpan((channel * plane) + ((y + (Window / 2)) * stride) + (Window / 2)));
        }

        (var response, var outputs) = (new float[stride * Picture.Height], new double[Outputs]);
        for (int filter = 0; filter < Filters; filter++)
        {
            Array.Clear(response);
            for (int tap = 0; tap < Picture.Channels * Taps; tap++)
            {
                int start = (tap / Taps * plane) + (tap % Taps / Window * stride) + (tap % Window);
                float weight = Weights[(filter * Picture.Channels * Taps) + tap];
                TensorPrimitives.MultiplyAdd(padded.AsSpan(start, response.Length), weight, response, response);
            }

            Pool(response, stride, outputs.AsSpan(filter * Outputs / Filters, Outputs / Filters));
        }

        return outputs;
    }

    private static IEnumerable<double[]> CreateFilters(int channels)
    {
        static double[] Sample(Func<int, int, double> shape) => [.. Enumerable.Range(0, Taps)
            .Select(tap => (X: (tap % Window) - (Window / 2), Y: (tap / Window) - (Window / 2)))
            .Select(at => Math.Exp(-((at.X * at.X) + (at.Y * at.Y)) / (2 * Spread * Spread)) * shape(at.X, at.Y))];

        double[] bell = Sample((_, _) => 1), blur = [.. bell.Select(weight => weight / bell.Sum())];
        for (int detector = 0; detector < Detectors; detector++)
        {
            // Four phases give both signs of an edge and of a line. No detector responds to an even brightness.
            (double angle, double phase) = (Math.PI * (detector / 4) / Orientations, Math.PI * (detector % 4) / 2);
            double[] wave =
                Sample((x, y) => Math.Sin((Math.Tau * ((x * Math.Cos(angle)) + (y * Math.Sin(angle))) / Wavelength) + phase));
            double[] centred = [.. wave.Zip(blur, (weight, even) => weight - (even * wave.Sum()))];
            double norm = channels * TensorPrimitives.Norm<double>(centred);
            yield return [.. Enumerable.Range(0, channels * Taps).Select(tap => centred[tap % Taps] / norm)];
        }

        for (int channel = 0; channel < channels; channel++)
        {
            yield return [.. Enumerable.Range(0, channels * Taps).Select(tap => tap / Taps == channel ? blur[tap % Taps] : 0)];
        }
    }

    /// <summary>The outputs start at zero, which applies the ReLU.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Pool(float[] response, int stride, Span<double> outputs)
    {
        (int rows, int columns) = (Picture.Height / _pool, Picture.Width / _pool);
        for (int y = 0; y < rows * _pool; y++)
        {
            Span<double> line = outputs.Slice(y / _pool * columns, columns);
            for (int column = 0; column < columns; column++)
            {
                foreach (float value in response.AsSpan((y * stride) + (column * _pool), _pool))
                {
                    line[column] = double.MaxNative(line[column], value);
                }
            }
        }
    }
}

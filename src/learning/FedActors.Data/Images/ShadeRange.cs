using System.Numerics.Tensors;

namespace FedActors.Data.Images;

/// <summary>The darkest and the brightest pixel of a folder. Thread-safe.</summary>
internal sealed class ShadeRange
{
    // The built-in networks learn from 12-bit scans, which use a sixteenth of the range, but not from a few hundred shades.
    private const float NarrowMax = 1f / 64;

    private readonly Lock _gate = new();
    private float _low = 1, _high;
    private string? _brightest;

    public void Add(string path, ReadOnlySpan<float> pixels)
    {
        (float low, float high) = (TensorPrimitives.Min(pixels), TensorPrimitives.Max(pixels));
        lock (_gate)
        {
            _brightest = high > _high ? path : _brightest;
            (_low, _high) = (Math.Min(_low, low), Math.Max(_high, high));
        }
    }

    /// <summary>Returns the shades if files with 16 bits use only a sliver of their range; otherwise null.</summary>
    public string? DescribeSliver() =>
        _high - _low <= NarrowMax && _brightest is not null && ImageFile.IsDeep(File.ReadAllBytes(_brightest))
            ? $"from {_low * ushort.MaxValue:0} to {_high * ushort.MaxValue:0} of {ushort.MaxValue}"
            : null;
}

using System.Numerics.Tensors;

namespace FedActors.Analyses.Pooling;

/// <summary>A closed interval of numbers.</summary>
internal sealed record NumberRange(double Least, double Greatest)
{
    public static NumberRange Enclose(double[] values) => new(TensorPrimitives.Min(values), TensorPrimitives.Max(values));

    public bool Contains(double value) => value >= Least && value <= Greatest;

    public NumberRange Unite(NumberRange other) => new(Math.Min(Least, other.Least), Math.Max(Greatest, other.Greatest));

    /// <summary>Moves the finite values into the range. Returns the same array if none moves.</summary>
    public double[] Clamp(double[] values)
    {
        bool IsOutside(double value) => double.IsFinite(value) && !Contains(value);
        double Move(double value) => IsOutside(value) ? Math.Clamp(value, Least, Greatest) : value;
        return Array.Exists(values, IsOutside) ? Array.ConvertAll(values, Move) : values;
    }
}

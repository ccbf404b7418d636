using System.Numerics.Tensors;
using FedActors.Analyses.PrivateMethods;
using FedActors.Core.Vectors;
using FedActors.Data.Images;
using FedActors.Learning.Models;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>Centres the outputs of <see cref="FixedFilters"/>, and scales them all by one factor.</summary>
internal sealed class ImageInputs(FixedFilters filters, StudyColumn label) : IModelInputs
{
    // The mean length of a scaled row before it is centred.
    private const double UncentredNorm = 8;

    public int Width { get; } = filters.Outputs;

    public double Norm => 5;

    public (int Length, double Norm) Moments => (Width + 1, Math.Sqrt(2));

    // Few images have a longer row than this.
    private double NormMax => 0.6 * Math.Sqrt(Width);

    public void AddMoments(double[] row, PersonContribution sum)
    {
        double norm = TensorPrimitives.Norm<double>(row.AsSpan(0, Width)), bound = Math.Max(norm, NormMax);
        sum.AddScaled(0, row.AsSpan(0, Width), 1 / bound);
        sum.Add(Width, norm / bound);
    }

    public InputScaling ReadMoments(NoisySums sums, double rows)
    {
        double noise = NormMax * sums.Deviation / rows;
        double[] Shrink(double[] means)
        {
            // The means of one filter move towards their average as far as the noise explains their differences.
            double average = means.Average(), variance = means.Average(mean => Math.Pow(mean - average, 2));
            return [.. means.Select(mean => average + ((mean - average) * Math.Max(0, 1 - (noise * noise / variance))))];
        }

        double[] totals = [.. sums.Values.Select(total => NormMax * total / rows)];
        double deviation = Math.Max(totals[Width], 2 * noise) / UncentredNorm;
        return new InputScaling([.. totals[..Width].Chunk(Width / filters.Filters).SelectMany(Shrink)], [deviation]);
    }

    public void Write(double[] row, InputScaling scaling, Span<double> inputs)
    {
        TensorPrimitives.Subtract(row.AsSpan(0, Width), scaling.Means, inputs);
        TensorPrimitives.Multiply(inputs, 1 / scaling.Deviations[0], inputs);
    }

    public double ReadLabel(double[] row, InputScaling scaling) => row[Width];

    /// <summary>The CNN's last layer absorbs the scaling. Of two classes, the first gets a margin of zero.</summary>
    public (ModelVector Tensors, ModelCard Card) Complete(ModelSpec spec, float[] parameters, InputScaling scaling)
    {
        int classes = label.Levels!.Count;
        var model =
            new ModelVector(ConvolutionalNetwork.For(filters.Picture, filters.Picture.Length, classes, filters.Layers).Shape);
        filters.Weights.CopyTo(model[model.Shape.Find("conv1.weight")!]);
        Span<float> weights = model[model.Shape.Find("fc1.weight")!], biases = model[model.Shape.Find("fc1.bias")!];
        for (int output = 0; output < spec.Outputs; output++)
        {
            int row = output + classes - spec.Outputs;
            double bias = parameters[(spec.Outputs * Width) + output];
            for (int input = 0; input < Width; input++)
            {
                double weight = parameters[(output * Width) + input] / scaling.Deviations[0];
                weights[(row * Width) + input] = (float)weight;
                bias -= weight * scaling.Means[input];
            }

            biases[row] = (float)bias;
        }

        return (model, new ModelCard
        {
            Architecture = new ModelArchitecture { Kind = "cnn", Loss = Loss.CrossEntropy, Layers = filters.Layers },
            Schema = LabelledImages.SchemaOf(filters.Picture, label.Levels),
        });
    }
}

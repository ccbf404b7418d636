using System.Numerics.Tensors;

namespace FedActors.Federation.Tasks;

/// <summary>The last layer of a built-in classifier. Changing it changes the logits, whichever trainer computes them.</summary>
internal sealed class OutputLayer(TensorShape weights, TensorShape biases)
{
    /// <summary>Returns null if no dense layer has an output for each class.</summary>
    public static OutputLayer? Find(ModelShape shape, int classes) =>
        LinearLayer.ListIn(shape).LastOrDefault(layer => layer.Outputs == classes) is { } last
            ? new OutputLayer(last.Weights, last.Biases)
            : null;

    public float[] ScaleLogits(float[] model, float factor)
    {
        float[] scaled = [.. model];
        foreach (TensorShape tensor in (TensorShape[])[weights, biases])
        {
            Span<float> values = scaled.AsSpan(tensor.Offset, tensor.Length);
            TensorPrimitives.Multiply(values, factor, values);
        }

        return scaled;
    }

    public float[] ShiftLogits(float[] model, int[] classes, float shift)
    {
        float[] shifted = [.. model];
        foreach (int label in classes)
        {
            shifted[biases.Offset + label] += shift;
        }

        return shifted;
    }
}

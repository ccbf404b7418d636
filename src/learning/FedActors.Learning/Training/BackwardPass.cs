namespace FedActors.Learning.Training;

/// <summary>
/// Backpropagates the loss gradient through the layers, and adds each layer's weight gradient to a destination.
/// </summary>
internal sealed unsafe class BackwardPass
{
    private readonly NetworkPlan _plan;
    private readonly float* _first, _second;

    /// <param name="scratch">
    /// The scratch memory for output gradients. The required length is given by <see cref="ScratchLength"/>.
    /// </param>
    public BackwardPass(NetworkPlan plan, Scratch scratch, int rowsMax)
    {
        _plan = plan;
        _first = scratch.Take((long)rowsMax * plan.OutputStrideMax);
        _second = scratch.Take((long)rowsMax * plan.OutputStrideMax);
    }

    /// <summary>
    /// The buffer for the loss gradient with respect to the last layer's outputs. Fill it before <see cref="Run"/>.
    /// </summary>
    public float* OutputGradient => _first;

    public static long ScratchLength(NetworkPlan plan, int rowsMax) => 2 * Scratch.Rounded((long)rowsMax * plan.OutputStrideMax);

    /// <summary>Computes destination = scale * destination + weight gradient, from the last layer to the first.</summary>
    /// <param name="work">
    /// The weights that the forward pass used. This buffer may also be the destination, because each layer's weights are read
    /// before they change.
    /// </param>
    /// <param name="destination">
    /// The buffer that receives the weight gradients, in the layout of the working copy of the weights.
    /// </param>
    public void Run(
        float* work, ForwardPass forward, float* features, nint featureStride, int rows, float* destination, float scale)
    {
        float* current = _first, next = _second;
        ClearPadding(current, rows, _plan.Layers[^1]);
        for (int index = _plan.Layers.Length - 1; index >= 0; index--)
        {
            LayerPlan layer = _plan.Layers[index];
            float* x = features;
            nint xStride = featureStride;
            if (index > 0)
            {
                LayerPlan before = _plan.Layers[index - 1];
                x = forward.OutputsOf(index - 1);
                xStride = before.OutputStride;
                ClearPadding(next, rows, before);
                InputGradient.Run(layer.Layout, work + layer.WorkOffset, current, layer.OutputStride, rows, next, before.OutputStride);
                ActivationKernel.MultiplyBySlope(
                    _plan.Spec.Activation, x, xStride, rows, before.Layout.Outputs, next, before.OutputStride);
                if (before.Norm.Exists)
                {
                    forward.Normalisation.Backward(index - 1, work, next, rows, destination, scale);
                }
            }

            LayerKernel.AddWeightGradient(
                layer.Layout, destination + layer.WorkOffset, scale, x, xStride, rows, current, layer.OutputStride);
            float* done = current;
            current = next;
            next = done;
        }
    }

    /// <summary>The kernels read whole vectors of 16 elements, so the padding after the last output must be zero.</summary>
    private static void ClearPadding(float* rowsOf, int rows, in LayerPlan layer)
    {
        int outputs = layer.Layout.Outputs, padding = layer.Layout.PaddedOutputs - outputs;
        for (int row = 0; row < rows && padding > 0; row++)
        {
            new Span<float>(rowsOf + ((nint)row * layer.OutputStride) + outputs, padding).Clear();
        }
    }
}

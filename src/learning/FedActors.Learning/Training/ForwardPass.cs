namespace FedActors.Learning.Training;

/// <summary>Runs examples through all layers, keeping every layer's outputs for the backward pass.</summary>
internal sealed unsafe class ForwardPass
{
    private readonly NetworkPlan _plan;
    private readonly float*[] _outputs;

    /// <param name="scratch">
    /// The scratch memory for the layer outputs. The required length is given by <see cref="ScratchLength"/>.
    /// </param>
    public ForwardPass(NetworkPlan plan, Scratch scratch, int rowsMax)
    {
        _plan = plan;
        _outputs = new float*[plan.Layers.Length];
        for (int layer = 0; layer < _outputs.Length; layer++)
        {
            _outputs[layer] = scratch.Take((long)rowsMax * plan.Layers[layer].OutputStride);
        }

        Normalisation = new NormalisationPass(plan, scratch, rowsMax);
    }

    public static long ScratchLength(NetworkPlan plan, int rowsMax)
    {
        long length = NormalisationPass.ScratchLength(plan, rowsMax);
        foreach (ref readonly LayerPlan layer in plan.Layers)
        {
            length += Scratch.Rounded((long)rowsMax * layer.OutputStride);
        }

        return length;
    }

    /// <summary>The outputs of a layer in the last forward pass, after its activation.</summary>
    public float* OutputsOf(int layer) => _outputs[layer];

    /// <summary>
    /// The normalisation that is applied between each hidden layer and its activation, including the state needed for the
    /// backward pass.
    /// </summary>
    public NormalisationPass Normalisation { get; }

    /// <param name="isTraining">Whether the examples are a training batch, which affects batch normalisation.</param>
    public void Run(float* work, float* features, nint featureStride, int rows, bool isTraining = false)
    {
        float* x = features;
        nint xStride = featureStride;
        for (int index = 0; index < _outputs.Length; index++)
        {
            ref readonly LayerPlan layer = ref _plan.Layers[index];
            float* y = _outputs[index];
            LayerKernel.Forward(layer.Layout, work + layer.WorkOffset, x, xStride, rows, y, layer.OutputStride);
            if (layer.Norm.Exists)
            {
                Normalisation.Forward(index, work, y, rows, isTraining);
            }

            if (index < _outputs.Length - 1)
            {
                ActivationKernel.Apply(_plan.Spec.Activation, y, layer.OutputStride, rows, layer.Layout.Outputs);
            }

            x = y;
            xStride = layer.OutputStride;
        }
    }

    /// <summary>
    /// Adds the predictions of the last forward pass to the counts. Returns false if any prediction is not finite.
    /// </summary>
    public bool Score(ExampleSet examples, int rows, OutputTargets targets, ScoreCounts counts)
    {
        LayerPlan last = _plan.Layers[^1];
        return Scores.Add(examples, counts, _plan.Spec.Loss, _outputs[^1], last.OutputStride, rows, last.Layout.Outputs, targets);
    }

    /// <summary>
    /// Computes the losses of the last forward pass and, if <paramref name="gradient"/> is not null, their gradient (see
    /// <see cref="LossKernel"/>).
    /// </summary>
    public LossTally Measure(int rows, OutputTargets targets, float* gradient, float scale)
    {
        LayerPlan last = _plan.Layers[^1];
        return LossKernel.Run(
            _plan.Spec.Loss, _outputs[^1], last.OutputStride, rows, last.Layout.Outputs, targets, gradient, scale);
    }
}

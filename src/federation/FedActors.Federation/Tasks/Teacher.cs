namespace FedActors.Federation.Tasks;

/// <summary>
/// The model from which a site distils the classes of absent sites. Their mean probability on the validation rows must stay,
/// although it only adds to the loss there. Decision record 49 gives the reasons.
/// </summary>
internal sealed class Teacher
{
    // The logits grow by this factor for as long as the log loss falls by this much.
    private const float Sharpening = 1.25f, GainMin = 0.02f;

    private readonly float[] _received;
    private readonly int[] _classes;
    private readonly OutputLayer _output;
    private readonly Func<float[], double> _lossOf;
    private readonly double _probability;

    /// <param name="lossOf">Returns a model's log loss on the site's validation rows.</param>
    public Teacher(float[] received, int[] classes, OutputLayer output, Func<float[], double> lossOf)
    {
        (_received, _classes, _output, _lossOf) = (received, classes, output, lossOf);
        (double loss, _probability) = Measure(received);
        Model = Sharpen(received, loss);
        if (Model != received)
        {
            Model = RestoreProbability(Model);
            _probability = Measure(Model).Probability;
        }
    }

    public float[] Model { get; }

    public bool IsFrom(float[] received, int[] classes) => _classes.SequenceEqual(classes) && _received.SequenceEqual(received);

    /// <summary>Returns a student's validation loss, in which what it has gained by forgetting counts against it.</summary>
    public double Validate(float[] student)
    {
        (double loss, double probability) = Measure(student);
        return probability < _probability ? loss + (2 * (_probability - probability)) : loss;
    }

    /// <summary>A model of the first rounds ranks the classes well, but gives each a large probability in every row.</summary>
    private float[] Sharpen(float[] model, double loss)
    {
        float[] sharper = _output.ScaleLogits(model, Sharpening);
        double lower = _lossOf(sharper);
        return loss - lower >= GainMin ? Sharpen(sharper, lower) : model;
    }

    /// <summary>Sharpening alone would erase a class that is not yet the likeliest in any row.</summary>
    private float[] RestoreProbability(float[] model)
    {
        double shift = Math.Log(_probability / Measure(model).Probability);
        return double.IsFinite(shift) && shift > 0 ? _output.ShiftLogits(model, _classes, (float)shift) : model;
    }

    /// <summary>Doubling the odds of the distilled classes adds log(1 + p) to a row's loss, which is about p.</summary>
    private (double Loss, double Probability) Measure(float[] model)
    {
        double loss = _lossOf(model);
        return (loss, _lossOf(_output.ShiftLogits(model, _classes, MathF.Log(2))) - loss);
    }
}

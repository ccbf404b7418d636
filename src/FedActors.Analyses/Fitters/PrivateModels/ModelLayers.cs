using FedActors.Learning.Models;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>The layers that a private model trains, and their initial parameters.</summary>
internal sealed class ModelLayers
{
    /// <summary>The value of the setting <c>family</c> that lets a rule choose between a linear model and a network.</summary>
    public const string Auto = "auto";

    // Every parameter receives noise, so the network is small, and its first layer starts with small weights.
    public const int UnitsDefault = 16;
    private const double FirstLayerScale = 0.4;
    private const int ParametersMax = 100_000;

    private readonly IModelInputs _inputs;
    private readonly int[] _hidden;
    private readonly int _classes;
    private readonly Activation _activation;
    private readonly bool _isChosen;

    /// <exception cref="AnalysisException">A setting is out of range, or the model is too large.</exception>
    public ModelLayers(AnalysisSettings settings, IModelInputs inputs, int classes)
    {
        (_inputs, _classes, _isChosen) = (inputs, classes, settings.Text("family") == Auto);
        _hidden = _isChosen ? [Math.Max(UnitsDefault, 2 * classes)] : [.. settings.Numbers("hidden").Select(units => (int)units)];
        _activation =
            Enum.Parse<Activation>(settings.Choice("activation", ["relu", "tanh", "sigmoid"], "relu"), ignoreCase: true);
        int[] sizes = [inputs.Width, .. _hidden, Outputs];
        double parameters = sizes.Zip(sizes[1..], (from, to) => (from + 1.0) * to).Sum();
        if (sizes.Any(size => size < 1) || parameters > ParametersMax)
        {
            throw new AnalysisException($"the model would have {parameters} parameters, and noise would drown more than "
                + $"{ParametersMax}. Use fewer levels, or smaller layers in model.hidden.");
        }
    }

    /// <summary>Null if a rule chooses.</summary>
    public bool? HasHidden => _isChosen ? null : _hidden.Length > 0;

    private int Outputs => _classes > 2 ? _classes : 1;

    public ModelSpec Describe(DescentRecipe recipe)
    {
        Loss loss = _classes switch
        {
            0 => Loss.MeanSquaredError,
            2 => Loss.BinaryCrossEntropy,
            _ => Loss.CrossEntropy,
        };
        return ModelSpec.Mlp([_inputs.Width, .. recipe.HasHiddenLayers ? _hidden : [], Outputs], _activation, loss);
    }

    /// <summary>Returns parameters that predict about the constant.</summary>
    public float[] Initialise(DescentRecipe recipe, double[] constant, ulong seed)
    {
        IReadOnlyList<int> sizes = Describe(recipe).Sizes;
        var random = new SeededRandom(seed, 0, 0, RandomPurpose.ModelInitialisation);
        List<double> parameters = [];
        for (int layer = 0; layer + 1 < sizes.Count; layer++)
        {
            bool isLast = layer + 2 == sizes.Count;
            double Draw() => (layer, isLast) switch
            {
                (0, true) => 0,
                (0, false) => random.NextGaussian() * FirstLayerScale / _inputs.Norm,
                (_, true) => (random.NextBool(0.5) ? 1 : -1) / Math.Sqrt(sizes[layer]),
                _ => random.NextGaussian() * Math.Sqrt(2.0 / sizes[layer]),
            };
            parameters.AddRange(Enumerable.Range(0, sizes[layer] * sizes[layer + 1]).Select(_ => Draw()));
            parameters.AddRange(isLast ? constant : new double[sizes[layer + 1]]);
        }

        return [.. parameters.Select(value => (float)value)];
    }

    /// <summary>Names the model in a sentence.</summary>
    public string Explain(DescentRecipe recipe)
    {
        if (_inputs is ImageInputs)
        {
            return "The model is a CNN with fixed filters, of which only the last layer was trained.";
        }

        string model = recipe.HasHiddenLayers ? $"a network with {InvariantText.Join(" and ", _hidden)} hidden units" : "linear";
        return $"The model is {model}{(_isChosen ? ", which a rule chose from the noisy number of rows" : "")}.";
    }
}

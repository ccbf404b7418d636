using FedActors.Analyses.PrivateMethods;
using FedActors.Core.Vectors;
using FedActors.Learning.Models;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>What is subtracted from each number, and what the difference is divided by.</summary>
internal sealed record InputScaling(double[] Means, double[] Deviations);

/// <summary>Turns a study's rows into the inputs of dense layers, after one query has measured their moments.</summary>
internal interface IModelInputs
{
    int Width { get; }

    /// <summary>The usual length of a scaled row.</summary>
    double Norm { get; }

    /// <summary>The number of values that <see cref="AddMoments"/> adds, and the bound on their norm.</summary>
    (int Length, double Norm) Moments { get; }

    void AddMoments(double[] row, PersonContribution sum);

    InputScaling ReadMoments(NoisySums sums, double rows);

    void Write(double[] row, InputScaling scaling, Span<double> inputs);

    /// <summary>Returns the row's class, or its scaled label.</summary>
    double ReadLabel(double[] row, InputScaling scaling);

    /// <summary>Returns the tensors and the card of a model that reads raw tables or images.</summary>
    (ModelVector Tensors, ModelCard Card) Complete(ModelSpec spec, float[] parameters, InputScaling scaling);
}

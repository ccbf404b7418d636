namespace FedActors.Analyses.Primitive;

/// <inheritdoc cref="SumLayout.WithSensitivity"/>
internal readonly record struct Sensitivity(double Norm, double Share, AskedPeople People = AskedPeople.All);

/// <summary>Whose rows answer a query. The site enforces this.</summary>
internal enum AskedPeople { All, Training, Test }

/// <summary>Adds one row's part of an answer. Positions count the values of the layout's fields, in their order.</summary>
internal delegate void RowAnswer(double[] row, PersonContribution sum);

/// <summary>A computation that sees one row at a time, so that no person's contribution can depend on another's rows.</summary>
internal interface IAnswersByRow
{
    /// <summary>Converts a row once for all queries.</summary>
    /// <param name="row">
    /// A value for each of the study's columns, which may lie outside its bounds, then a pseudo-random number from 0 to 1 that
    /// is the same in all of the person's rows.
    /// </param>
    double[] Encode(double[] row);

    RowAnswer Answer(JsonElement query);
}

namespace FedActors.Learning.Models;

/// <summary>
/// Builds the notice that a regression trained by gradient descent may differ from a fit on the pooled data. The notice also
/// explains how to get the exact fit.
/// </summary>
internal static class Approximation
{
    /// <summary>Returns the notice, or null if the model is not a regression on the columns of a table.</summary>
    public static string? Of(ModelCard card)
    {
        if (card is not { Architecture.Kind: "logistic" or "softmax" or "linear", Schema: { Picture: null, Label: var label } })
        {
            return null;
        }

        if (card.Privacy is not null)
        {
            return "the coefficients include privacy noise. For intervals that allow for it, use --analysis glm with --epsilon";
        }

        const string Cause =
            "this model is approximate: it is trained to predict, so its coefficients can differ from those of one "
            + "unpenalised regression over all rows.";
        string outcome = label.Name.All(letter => char.IsAsciiLetter(letter) || letter == '_') ? label.Name : $"`{label.Name}`";
        return label.Classes.Count > 2
            ? $"{Cause} For an outcome with two classes, analysis {{ kind = glm, family = binomial }} gives the exact fit"
            : $"{Cause} For the exact fit, with standard errors, use analysis {{ kind = glm, "
                + $"family = {(label.IsClass ? "binomial" : "gaussian")}, formula = \"{outcome} ~ .\" }}";
    }
}

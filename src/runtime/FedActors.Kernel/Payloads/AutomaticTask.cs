using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Payloads;

/// <summary>What automatic training asks of a site besides its training settings.</summary>
/// <param name="Validates">
/// Whether the site trains without its validation rows, and reports the received model's loss on them.
/// </param>
/// <param name="MayLowerRate">Whether the site repeats a diverging task at a lower learning rate.</param>
public sealed record AutomaticTask(bool Validates, bool MayLowerRate)
{
    /// <summary>The named metric that carries the loss. Its count is the site's weight.</summary>
    internal const string LossName = "fedactors.validation-loss";

    /// <summary>The named metric that carries the same loss with the site's own statistics of batch normalisation.</summary>
    internal const string OwnLossName = "fedactors.own-statistics-loss";

    /// <summary>A site holds out one in this many rows.</summary>
    internal const int Folds = 7;

    /// <summary>
    /// If set, the site takes one step of this length along the mean gradient of its batches, instead of a step for each.
    /// </summary>
    [Range(double.Epsilon, double.MaxValue)]
    public double? GradientStep { get; init; }

    /// <summary>
    /// Whether a site that has hardly any rows of some class weights the changes of an adaptive optimiser by their gradients.
    /// </summary>
    [DefaultValue(false)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MayReweight { get; init; }

    /// <summary>Whether the site weights those changes whatever its classes are.</summary>
    [DefaultValue(false)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MustReweight { get; init; }

    /// <summary>If set, the run has chosen this limit on the steps. It applies to each of a user's loops over batches.</summary>
    [Range(1, int.MaxValue)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? BatchesMax { get; init; }

    /// <summary>Null unless the site is to preserve what absent sites have taught.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Protection? Protection { get; init; }

    /// <summary>If set, the site checks its update before it is sent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UpdateBound? Bound { get; init; }

    /// <summary>Whether the site also reports the validation loss with its own statistics of batch normalisation.</summary>
    [DefaultValue(false)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ComparesStatistics { get; init; }

    /// <summary>Whether the sites' own statistics have been clearly better than the averaged ones so far.</summary>
    [DefaultValue(false)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PrefersOwnStatistics { get; init; }

    /// <summary>Whether the update has the statistics of the received weights instead of those of the trained ones.</summary>
    [DefaultValue(false)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RefreshesStatistics { get; init; }

    /// <summary>Whether the received statistics stay as they are, and normalise every second batch.</summary>
    [DefaultValue(false)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FreezesStatistics { get; init; }

    /// <summary>If set, the site sends sums from a forward pass instead of training.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClassSumsTask? Sums { get; init; }

    /// <summary>Whether the received model makes the same predictions as that of the last round.</summary>
    [DefaultValue(false)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RepeatsModel { get; init; }

    /// <summary>Large sites hold out a smaller share, so that validating costs no more than a round's training.</summary>
    internal static int FoldsFor(long rows) => Math.Max(Folds, (int)(Math.Sqrt(rows) / 15));
}

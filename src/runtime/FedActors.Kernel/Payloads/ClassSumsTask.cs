using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Payloads;

/// <summary>Asks a site to send, in the place of an update, each class's sums of the inputs of a network's last layer.</summary>
/// <param name="Layer">The name of that layer's weights.</param>
/// <param name="Scale">The factor that brings the inputs into the range of an update's values.</param>
public sealed record ClassSumsTask(
    [property: MaxLength(ClassSumsTask.NameMax)] string Layer, [property: Range(1e-12, 1e12)] double Scale)
{
    internal const int NameMax = 256;

    /// <summary>A larger site passes a sample of about this many rows through the network.</summary>
    internal const int RowsMax = 4096;

    /// <summary>Whether the round only validates a fit. The site then neither trains nor sums, and sends zeros.</summary>
    [DefaultValue(false)]
    public bool OnlyValidates { get; init; }
}

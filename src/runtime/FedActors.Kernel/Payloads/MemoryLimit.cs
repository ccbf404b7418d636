using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Payloads;

/// <summary>How a site has reduced a training task to fit its memory.</summary>
internal sealed record MemoryLimit
{
    /// <summary>The most examples that passed through the network at once; null if whole batches did.</summary>
    [Range(1, int.MaxValue)]
    public int? BatchMax { get; init; }

    /// <summary>Whether the site's settings state <see cref="BatchMax"/>. Otherwise it follows a lack of memory.</summary>
    [DefaultValue(false)]
    public bool IsStated { get; init; }

    /// <summary>How many of the network's last layers were trained; null for all. The other layers' update is zero.</summary>
    [Range(1, int.MaxValue)]
    public int? Layers { get; init; }

    /// <summary>Returns what every site discloses, because masks need it and a plain update shows it anyway.</summary>
    internal MemoryLimit? KeepLayers() => Layers is null ? null : new MemoryLimit { Layers = Layers };
}

namespace FedActors.Data.Images;

/// <summary>What becomes of pictures that cannot be read.</summary>
internal enum BrokenImages
{
    Skip,

    Refuse,
}

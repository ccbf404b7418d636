namespace FedActors.Core.Receipts;

public enum ReceiptDemand
{
    Off,

    /// <summary>Sites that can sign do; the receipts are kept. An update without one counts too.</summary>
    Accepted,
    Required,
}

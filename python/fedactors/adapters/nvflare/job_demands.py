"""The protections that the job of an NVFlare script asks for. FedActors runs the script, but not the job."""

from __future__ import annotations

from .._demands import FILTERS, Demand, Masks, Unmatched
from .._errors import not_carried_over
from .job_files import JobFiles

_FILTERS = {
    "SVTPrivacy": (
        "differential privacy by the sparse vector technique",
        "The closest settings are privacy.mechanism = distributed with aggregation.encryption = secagg-plus",
    ),
    "PercentilePrivacy": (
        "privacy by sending only the largest values, each clipped",
        "The closest setting is training.clip-norm, which bounds the whole update instead of each value",
    ),
    "ExcludeVars": ("tensors that stay at the site", "A tensor stays at the site if the script leaves it out of what it sends"),
    "DXOBlocker": ("results that stay at the site", "node.policy.metrics limits what leaves a site besides its update"),
}
_OTHER = (
    "a filter that may protect privacy",
    "The script can apply the filter before flare.send, and privacy.mechanism and training.clip-norm add noise and clipping",
)
_HIDDEN_MODEL = ("homomorphic encryption of the global model", "Seed nodes always see the sum of the updates")
# These change only how values are sent.
_ENCODINGS = ("ModelQuantizer", "ModelDequantizer", "ConvertWeights")
_ENCRYPTION = ("nvflare.app_opt.he.", "nvflare.app_common.homomorphic_encryption.")
_ENCRYPTING = ("FedAvgRecipeWithHE", "HEModelEncryptor", "HEModelDecryptor")


def demands_of_job(script: str) -> list[Demand]:
    files = JobFiles(script)
    demands: list[Demand] = []
    is_encrypted = False
    for file, name, is_filter in dict.fromkeys(use[:3] for use in files.uses()):
        lineage = [each for each in files.classes.lineage(name) if each.startswith("nvflare.")] if name else []
        bases = [each.rpartition(".")[2] for each in lineage]
        source = f"{name.rpartition('.')[2]} in {file}" if name else file
        if any(each.startswith(_ENCRYPTION) for each in lineage) or set(bases) & set(_ENCRYPTING):
            # A job has several classes for this one purpose.
            demands += [] if is_encrypted else [Masks(source), Unmatched(FILTERS, source, *_HIDDEN_MODEL)]
            is_encrypted = True
        elif known := [_FILTERS[base] for base in bases if base in _FILTERS]:
            demands.append(Unmatched(FILTERS, source, *known[0]))
        elif is_filter and name in lineage and bases[0] in _ENCODINGS:
            not_carried_over(source, "The compression settings choose how updates are sent")
        elif is_filter:
            demands.append(Unmatched(FILTERS, source, *_OTHER))
    return demands
